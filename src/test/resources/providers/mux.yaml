title: Mux
secret: signing secret
subject: the asset, upload, live stream or other object
examples:
  - evidence: accepted by npm package @mux/mux-node 15.3.0
    secret: made-up-secret-for-mux
    now: 1767225600
    headers:
      Content-Type: application/json
      Mux-Signature: t=1767225600,v1=94c3c89284614c22c54b38fc8c4eb051d3144f006cc3ed1fe0f48b11c67b90c5
    body: '{"type":"video.asset.ready","id":"00000000-0000-4000-8000-000000000001","created_at":"2026-01-01T00:00:00.000000Z","object":{"type":"asset","id":"madeup1"},"environment":{"name":"Production","id":"madeup"},"data":{"id":"madeup1","status":"ready"},"attempts":[]}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: video.asset.ready
        time: "2026-01-01T00:00:00.000000Z"
        subject: madeup1
