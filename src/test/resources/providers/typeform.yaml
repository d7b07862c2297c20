title: Typeform
secret: webhook secret
examples:
  - source: https://www.typeform.com/developers/webhooks/secure-your-webhooks/
    secret: made-up-secret-for-typeform
    now: 1767225600
    headers:
      Content-Type: application/json
      Typeform-Signature: sha256=naO0zV4g3jm8JZANcrNI0xctIEJ7b/HDam8/aXHLXoQ=
    body: "{\"event_id\":\"01MADEUP1\",\"event_type\":\"form_response\",\"form_response\":{\"form_id\":\"madeup\",\"token\":\"madeup1\",\"submitted_at\":\"2026-01-01T00:00:00Z\",\"answers\":[{\"type\":\"text\",\"text\":\"2000 × Käse\",\"field\":{\"id\":\"f1\",\"type\":\"short_text\"}}]}}\n"
    events:
      - id: "01MADEUP1"
        type: form_response
        time: "2026-01-01T00:00:00Z"
        subject: madeup
