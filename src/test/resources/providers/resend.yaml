title: Resend
secret: "`whsec_…`"
examples:
  - evidence: accepted by npm package resend 6.45.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXJlc2VuZA==
    now: 1767225600
    headers:
      Content-Type: application/json
      svix-id: msg_madeup1
      svix-timestamp: "1767225600"
      svix-signature: v1,W954ASX5hR24jtwT/Vyy/uMS1B1OnEi2gZVrc0aNtC0=
    body: '{"type":"email.delivered","created_at":"2026-01-01T00:00:00.000Z","data":{"email_id":"00000000-0000-4000-8000-000000000001","to":["ada@example.com"],"subject":"2000 × Käse"}}'
    events:
      - id: msg_madeup1
        type: email.delivered
        time: "2026-01-01T00:00:00.000Z"
        subject: "00000000-0000-4000-8000-000000000001"
