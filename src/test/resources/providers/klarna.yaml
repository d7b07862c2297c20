title: Klarna
secret: signing key
note: "The Notifications API only: the older push addresses are not signed."
examples:
  - source: https://docs.klarna.com/klarna-network-distribution/manage-partners/integration-setup-and-notifications/webhooks
    secret: made-up-secret-for-klarna
    now: 1767225600
    headers:
      Content-Type: application/json
      Klarna-Signature: "82bfeb9dc7bd6586505cfb8865417d80292fa439abf1abe377f2c0513b8e4042"
    body: '{"metadata":{"event_type":"payment.request.state-change.completed","event_id":"00000000-0000-4000-8000-000000000001","event_version":"v2","occurred_at":"2026-01-01T00:00:00Z"},"payload":{"payment_request_id":"krn:payment:eu1:request:00000000-0000-4000-8000-000000000002"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: payment.request.state-change.completed
        time: "2026-01-01T00:00:00Z"
        schemaVersion: v2
