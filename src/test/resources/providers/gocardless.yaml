title: GoCardless
secret: webhook secret
examples:
  - evidence: accepted by npm package gocardless-nodejs 10.1.2
    secret: made-up-secret-for-gocardless
    now: 1767225600
    headers:
      Content-Type: application/json
      Webhook-Signature: b5efa5536f6c1ee0db37ee5833345f07219cff7761651ba8922c99a739967f0d
    body: '{"events":[{"id":"EV0001","created_at":"2026-01-01T00:00:00Z","resource_type":"payments","action":"confirmed","links":{"payment":"PM2000"}},{"id":"EV0002","created_at":"2026-01-01T00:00:00Z","resource_type":"mandates","action":"cancelled","links":{"mandate":"MD0001"}}],"meta":{"webhook_id":"WB0001"}}'
    events:
      - id: EV0001
        type: payments.confirmed
        time: "2026-01-01T00:00:00Z"
      - id: EV0002
        type: mandates.cancelled
        time: "2026-01-01T00:00:00Z"
