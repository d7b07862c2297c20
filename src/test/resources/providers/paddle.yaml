title: Paddle
secret: notification destination's secret key, `pdl_ntfset_…`
subject: the object, such as the transaction or subscription
compared: the types of Paddle's Node.js SDK, and the requests in hookdeck/webhook-samples
examples:
  - evidence: accepted by npm package @paddle/paddle-node-sdk 3.10.0
    secret: made-up-secret-for-paddle
    now: 1767225600
    headers:
      Content-Type: application/json
      Paddle-Signature: "ts=1767225600;h1=9052d88f01fe6b8ec4f8f9964eb5cd20bc3d1aca0066ded57f1931c7fc0e4656"
    body: '{"event_id":"evt_madeup1","event_type":"transaction.completed","occurred_at":"2026-01-01T00:00:00Z","notification_id":"ntf_madeup1","data":{"id":"txn_madeup1","details":{"totals":{"total":"2000"}}}}'
    events:
      - id: evt_madeup1
        type: transaction.completed
        time: "2026-01-01T00:00:00Z"
        subject: txn_madeup1
cases:
  - name: a subscription and its adjustment are separate subjects
    requests:
      - body: '{"event_id":"evt_119","event_type":"subscription.updated","occurred_at":"2026-01-01T00:03:00Z","data":{"id":"sub_1"}}'
        expect: { type: "subscription.updated", subject: "sub_1", time: "2026-01-01T00:03:00Z" }
      - body: '{"event_id":"evt_120","event_type":"adjustment.created","occurred_at":"2026-01-01T00:02:00Z","data":{"id":"adj_1","subscription_id":"sub_1"}}'
        expect: { type: "adjustment.created", subject: "adj_1", time: "2026-01-01T00:02:00Z" }
      - body: '{"event_id":"evt_121","event_type":"subscription.created","occurred_at":"2026-01-01T00:01:00Z","data":{"id":"sub_1"}}'
        expect: { type: "subscription.created", subject: "sub_1", time: "2026-01-01T00:01:00Z", outcome: superseded }
