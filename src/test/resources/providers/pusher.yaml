title: Pusher Channels
secret: app's secret
note: A batch stays one event.
subject: the channel of the batch's first item
examples:
  - evidence: accepted by npm package pusher 5.3.4
    secret: made-up-secret-for-pusher
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Pusher-Key: madeup
      X-Pusher-Signature: "62c82219fb087c239730aa4c24d8db8bead03aca8489fde32f105f4c3c9a11fc"
    body: '{"time_ms":1767225600000,"events":[{"name":"channel_occupied","channel":"order-2000"}]}'
    events:
      - id: "5188df981159fcf358f95ba52eb54a2cd3e067a2afc6a3551b34f25dd8b9a09b"
        type: channel_occupied
        time: "2026-01-01T00:00:00Z"
        subject: order-2000
        app: madeup
