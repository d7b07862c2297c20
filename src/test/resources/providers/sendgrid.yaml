title: SendGrid
secret: verification key of the signed event webhook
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
