title: Paddle
secret: notification destination's secret key, `pdl_ntfset_…`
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
