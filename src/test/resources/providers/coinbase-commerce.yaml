title: Coinbase Commerce
secret: shared secret of webhooks
subject: the object, such as the charge
examples:
  - evidence: accepted by npm package coinbase-commerce-node 1.0.4
    secret: made-up-secret-for-coinbase-commerce
    now: 1767225600
    headers:
      Content-Type: application/json
      X-CC-Webhook-Signature: e8d725d8a54de581b9422eb043e89ff8e4f34c07883452a292dd3d0d92ce7906
    body: '{"id":"00000000-0000-4000-8000-000000000001","attempt_number":1,"scheduled_for":"2026-01-01T00:00:00Z","event":{"id":"00000000-0000-4000-8000-000000000002","resource":"event","type":"charge:confirmed","api_version":"2018-03-22","created_at":"2026-01-01T00:00:00Z","data":{"id":"00000000-0000-4000-8000-000000000003","code":"MADE2000"}}}'
    events:
      - id: "00000000-0000-4000-8000-000000000002"
        type: charge:confirmed
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000003"
        schemaVersion: "2018-03-22"
