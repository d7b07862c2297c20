title: Mailgun
secret: HTTP webhook signing key
note: 'An intercepted signature can be used for any event for nine hours. Temporary and permanent failures both have the type `failed`, and differ in `severity`.'
subject: the message and its recipient
compared: the fixtures of symfony/mailgun-mailer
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
        subject: "1@example.com#ada@example.com"
        time: "2026-01-01T00:00:00.250Z"
cases:
  - name: two recipients of a message do not supersede each other
    requests:
      - body: '{"event-data":{"id":"e505","event":"delivered","timestamp":1767225609,"recipient":"ada@example.com","message":{"headers":{"message-id":"m1@example.com"}}}}'
        expect: { type: "delivered", time: "2026-01-01T00:00:09Z", subject: "m1@example.com#ada@example.com" }
      - body: '{"event-data":{"id":"e506","event":"failed","timestamp":1767225601,"recipient":"bob@example.com","message":{"headers":{"message-id":"m1@example.com"}}}}'
        expect: { type: "failed", time: "2026-01-01T00:00:01Z", subject: "m1@example.com#bob@example.com" }
  - name: an open supersedes the acceptance
    requests:
      - body: '{"event-data":{"id":"e507","event":"opened","timestamp":1767225609,"recipient":"ada@example.com","message":{"headers":{"message-id":"m2@example.com"}}}}'
        expect: { type: "opened", time: "2026-01-01T00:00:09Z", subject: "m2@example.com#ada@example.com" }
      - body: '{"event-data":{"id":"e508","event":"accepted","timestamp":1767225601,"recipient":"ada@example.com","message":{"headers":{"message-id":"m2@example.com"}}}}'
        expect: { type: "accepted", time: "2026-01-01T00:00:01Z", subject: "m2@example.com#ada@example.com", outcome: superseded }
