title: Mailtrap
secret: signing secret
note: For the format JSON, not JSON Lines.
subject: the message
examples:
  - evidence: accepted by npm package mailtrap 4.10.0
    secret: made-up-secret-for-mailtrap
    now: 1767225600
    headers:
      Content-Type: application/json
      Mailtrap-Signature: "69e76de956bac890cdb0fb9a5818b55f459dbd800d3cb6e7fe8e33b9ea9ee436"
    body: '{"events":[{"event":"delivery","event_id":"00000000-0000-4000-8000-000000000001","message_id":"madeup2000","email":"ada@example.com","timestamp":1767225600}]}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: delivery
        time: "2026-01-01T00:00:00Z"
        subject: madeup2000
