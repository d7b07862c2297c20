title: Lemon Squeezy
secret: webhook secret
subject: the object, such as the order, subscription or invoice
examples:
  - evidence: accepted by PHP package lemonsqueezy/laravel, commit 50fcb3f
    secret: made-up-secret-for-lemonsqueezy
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Signature: c30fa605491af6913f071bf7041bf178476981282751248555cfaa3ed95f6dc4
    body: '{"meta":{"event_name":"order_created"},"data":{"type":"orders","id":"1001","attributes":{"total":2000,"updated_at":"2026-01-01T00:00:00Z"}}}'
    events:
      - id: "6885685e4f1f8f5b89cc180a0cbd9bff10ce1241cc616a4eac7865f76ceeca65"
        type: order_created
        time: "2026-01-01T00:00:00Z"
        subject: "1001"
