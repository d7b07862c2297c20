title: SendGrid
secret: verification key of the signed event webhook
subject: the message to one recipient; otherwise the recipient
compared: the tests of anymail/django-anymail, and the issues of sendgrid/docs
examples:
  - evidence: accepted by npm package @sendgrid/eventwebhook 8.0.0
    secret: MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAEiFHMOiDnHpoKVVqgSRhI5KFmSzJRATnxWM2GS+kF1BJ0/dCCkQgiABVUzLEuiBe5s3mIcEfjZd/cwIgYzkKi1w==
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Twilio-Email-Event-Webhook-Timestamp: "1767225600"
      X-Twilio-Email-Event-Webhook-Signature: MEYCIQDz8ycpkI36Lo5CmuDzYGN9aWDsytLgPljCf3U9d+UzHgIhAMCFiH5EQ6AJPLakQqQ+rfRN3tKaN+RejRGcsLA/4KXx
    body: "[{\"email\":\"ada@example.com\",\"event\":\"processed\",\"sg_event_id\":\"madeup0\",\"sg_message_id\":\"madeup.2000\",\"timestamp\":1767225600},{\"email\":\"ada@example.com\",\"event\":\"delivered\",\"sg_event_id\":\"madeup1\",\"sg_message_id\":\"madeup.2000\",\"timestamp\":1767225600}]\r\n"
    events:
      - id: madeup0
        type: processed
        time: "2026-01-01T00:00:00Z"
        subject: madeup.2000
      - id: madeup1
        type: delivered
        time: "2026-01-01T00:00:00Z"
        subject: madeup.2000
cases:
  - name: a delayed bounce without a message id has a subject
    requests:
      - body: '[{"event":"bounce","email":"ada@example.com","sg_event_id":"e501","sg_message_id":"","timestamp":1767225601}]'
        expect: { type: "bounce", time: "2026-01-01T00:00:01Z", subject: "ada@example.com" }
  - name: an open supersedes an earlier deferral of the same message
    requests:
      - body: '[{"event":"open","email":"ada@example.com","sg_event_id":"e502","sg_message_id":"m1.0","timestamp":1767225609}]'
        expect: { type: "open", time: "2026-01-01T00:00:09Z", subject: "m1.0" }
      - body: '[{"event":"deferred","email":"ada@example.com","sg_event_id":"e503","sg_message_id":"m1.0","timestamp":1767225601}]'
        expect: { type: "deferred", time: "2026-01-01T00:00:01Z", subject: "m1.0", outcome: superseded }
      - body: '[{"event":"dropped","email":"ada@example.com","sg_event_id":"e504","sg_message_id":"m1.1","timestamp":1767225601}]'
        expect: { type: "dropped", time: "2026-01-01T00:00:01Z", subject: "m1.1" }
