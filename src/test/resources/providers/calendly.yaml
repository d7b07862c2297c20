title: Calendly
secret: signing key
examples:
  - source: https://developer.calendly.com/api-docs/4c305798a61d3-webhook-signatures
    secret: made-up-secret-for-calendly
    now: 1767225600
    headers:
      Content-Type: application/json
      Calendly-Webhook-Signature: t=1767225600,v1=c7d0cc2f47d07c5830b938bb0528ede3770db02c5b7c826accf9cb9be4038572
    body: '{"event":"invitee.created","created_at":"2026-01-01T00:00:00.000000Z","payload":{"uri":"https://api.calendly.com/scheduled_events/madeup/invitees/2000","email":"ada@example.com","status":"active"}}'
    events:
      - id: "99a1d075080f288f3359bad4102d46fd887e1b9d8c50681f468f243cc2149fc4"
        type: invitee.created
        time: "2026-01-01T00:00:00.000000Z"
        subject: https://api.calendly.com/scheduled_events/madeup/invitees/2000
