title: GoCardless
secret: webhook secret
subject: the resource, such as the payment or mandate; none for exports
compared: the event types of GoCardless's Node.js SDK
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
        subject: "PM2000"
      - id: EV0002
        type: mandates.cancelled
        time: "2026-01-01T00:00:00Z"
        subject: "MD0001"
cases:
  - name: the resource type selects the subject
    requests:
      - body: '{"events":[{"id":"EV128","created_at":"2026-01-01T00:04:00Z","resource_type":"payments","action":"paid_out","links":{"payment":"PM1","payout":"PO1"}}]}'
        expect: { type: "payments.paid_out", subject: "PM1", time: "2026-01-01T00:04:00Z" }
      - body: '{"events":[{"id":"EV129","created_at":"2026-01-01T00:01:00Z","resource_type":"subscriptions","action":"payment_created","links":{"payment":"PM1","subscription":"SB1"}}]}'
        expect: { type: "subscriptions.payment_created", subject: "SB1", time: "2026-01-01T00:01:00Z" }
      - body: '{"events":[{"id":"EV130","created_at":"2026-01-01T00:02:00Z","resource_type":"mandates","action":"active","links":{"mandate":"MD1"}}]}'
        expect: { type: "mandates.active", subject: "MD1", time: "2026-01-01T00:02:00Z" }
      - body: '{"events":[{"id":"EV131","created_at":"2026-01-01T00:03:00Z","resource_type":"payments","action":"confirmed","links":{"payment":"PM1"}}]}'
        expect: { type: "payments.confirmed", subject: "PM1", time: "2026-01-01T00:03:00Z", outcome: superseded }
