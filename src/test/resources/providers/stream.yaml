title: Stream
secret: app's API secret
note: Switch the compression of webhooks off in Stream's dashboard.
subject: the channel or call; otherwise the user
examples:
  - evidence: accepted by npm package stream-chat 9.53.0
    secret: made-up-secret-for-stream
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Webhook-Id: "00000000-0000-4000-8000-000000000001"
      X-Signature: "4c46195522852ad134dc0ed3e56eb7e968299d0bd77a0f97943b361898ccd3bf"
    body: '{"type":"message.new","cid":"messaging:orders","message":{"id":"madeup1","text":"2000 × Käse"},"created_at":"2026-01-01T00:00:00Z"}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: message.new
        time: "2026-01-01T00:00:00Z"
        subject: messaging:orders
cases:
  - name: an event outside a channel belongs to its user
    requests:
      - body: '{"type":"user.updated","created_at":"2026-01-01T00:00:00Z","user":{"id":"u1"}}'
        expect: { type: "user.updated", subject: "u1" }
