title: Square
secret: "signature key; needs `url`"
examples:
  - evidence: accepted by npm package square 46.0.0
    secret: made-up-secret-for-square
    url: https://hooks.example/webhooks/square
    now: 1767225600
    headers:
      Content-Type: application/json
      square-version: "2026-07-15"
      x-square-hmacsha256-signature: dHL1kML7Wa6zGpr259u/GLCyK8W9ranIhX1+wF0yvAM=
    body: '{"merchant_id":"MADEUP","type":"payment.updated","event_id":"00000000-0000-4000-8000-000000000001","created_at":"2026-01-01T00:00:00Z","data":{"type":"payment","id":"madeup1","object":{"payment":{"id":"madeup1","amount_money":{"amount":2000}}}}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: payment.updated
        time: "2026-01-01T00:00:00Z"
        subject: madeup1
        schemaVersion: "2026-07-15"
