title: Calendly
secret: signing key
subject: the invitee or the submission of a routing form
compared: Calendly's API reference and a fixture of hull/hull-connectors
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
cases:
  - name: each invitee and submission has its own order
    requests:
      - body: '{"event":"invitee.canceled","created_at":"2026-01-01T00:00:09Z","payload":{"uri":"https://api.calendly.com/scheduled_events/e1/invitees/1"}}'
        expect: { type: "invitee.canceled", subject: "https://api.calendly.com/scheduled_events/e1/invitees/1", time: "2026-01-01T00:00:09Z" }
      - body: '{"event":"invitee.created","created_at":"2026-01-01T00:00:00Z","payload":{"uri":"https://api.calendly.com/scheduled_events/e1/invitees/1"}}'
        expect: { type: "invitee.created", subject: "https://api.calendly.com/scheduled_events/e1/invitees/1", time: "2026-01-01T00:00:00Z", outcome: superseded }
      - body: '{"event":"invitee_no_show.created","created_at":"2026-01-01T00:00:05Z","payload":{"uri":"https://api.calendly.com/scheduled_events/e1/invitees/2"}}'
        expect: { type: "invitee_no_show.created", subject: "https://api.calendly.com/scheduled_events/e1/invitees/2", time: "2026-01-01T00:00:05Z" }
      - body: '{"event":"routing_form_submission.created","created_at":"2026-01-01T00:00:00Z","payload":{"uri":"https://api.calendly.com/routing_form_submissions/1"}}'
        expect: { type: "routing_form_submission.created", subject: "https://api.calendly.com/routing_form_submissions/1", time: "2026-01-01T00:00:00Z" }
