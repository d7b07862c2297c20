title: MailerSend
secret: signing secret
subject: the email; otherwise the object of the event
examples:
  - evidence: accepted by npm package mailersend 3.4.0
    secret: made-up-secret-for-mailersend
    now: 1767225600
    headers:
      Content-Type: application/json
      Signature: c3dfb6e0342e45d6a66dc60fb5e3298f154ab614746d73699c504bf17970f1c5
    body: '{"type":"activity.delivered","created_at":"2026-01-01T00:00:00Z","data":{"id":"madeup1","email_id":"madeup2","type":"delivered","subject":"2000 × Käse"}}'
    events:
      - id: b3d027165df6c5c3e78d6de72f5360a3aebae6a546a7c435e53c88ae2ee4908e
        type: activity.delivered
        time: "2026-01-01T00:00:00Z"
        subject: madeup2
  - source: https://developers.mailersend.com/api/v1/webhooks.html
    secret: made-up-secret-for-mailersend
    method: POST
    now: 1767225600
    headers:
      Content-Type: application/json
    body: '{"type":"webhook.test","message":"ping","created_at":"2026-01-01T00:00:00Z"}'
    answer: ok
cases:
  - name: older activities and inbound messages have subjects
    requests:
      - body: '{"type":"activity.opened","created_at":"2026-01-01T00:00:09Z","data":{"id":"a2","email":{"id":"m1"}}}'
        expect: { type: "activity.opened", subject: "m1" }
      - body: '{"type":"activity.sent","created_at":"2026-01-01T00:00:01Z","data":{"id":"a1","email":{"id":"m1"}}}'
        expect: { type: "activity.sent", subject: "m1", outcome: superseded }
      - body: '{"type":"inbound.message","created_at":"2026-01-01T00:00:01Z","data":{"id":"m2"}}'
        expect: { type: "inbound.message", subject: "m2" }
