title: Mailgun
secret: HTTP webhook signing key
note: An intercepted signature can be used for any event for nine hours.
examples:
  - evidence: accepted by PHP package mailgun/mailgun-php 4.5.1
    secret: made-up-secret-for-mailgun
    now: 1767225600
    headers:
      Content-Type: application/json
    body: '{"signature":{"token":"madeup2000","timestamp":"1767225600","signature":"1ff83e28f0f338f4aa3b99758bf3cfa33cc066a057d41532a021337c066463db"},"event-data":{"id":"madeup1","event":"delivered","timestamp":1767225600.25,"recipient":"ada@example.com","message":{"headers":{"message-id":"1@example.com"}}}}'
    events:
      - id: madeup1:1767225600.25
        type: delivered
        subject: "1@example.com"
        time: "2026-01-01T00:00:00.250Z"
