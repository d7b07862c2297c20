title: Typeform
secret: webhook secret
subject: the response to a form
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
        subject: "madeup#madeup1"
cases:
  - name: two responses to a form do not supersede each other
    requests:
      - body: '{"event_id":"e557","event_type":"form_response","form_response":{"form_id":"f1","token":"r2","submitted_at":"2026-01-01T00:00:09Z"}}'
        expect: { time: "2026-01-01T00:00:09Z", subject: "f1#r2" }
      - body: '{"event_id":"e558","event_type":"form_response","form_response":{"form_id":"f1","token":"r1","submitted_at":"2026-01-01T00:00:01Z"}}'
        expect: { time: "2026-01-01T00:00:01Z", subject: "f1#r1" }
