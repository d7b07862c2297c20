title: Polar
secret: webhook secret
subject: the object, such as the order or subscription
examples:
  - evidence: accepted by npm package @polar-sh/sdk 1.0.1
    secret: made-up-secret-for-polar
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,H6YFmTEfNOZbWTYxu3FUF4fxSCUYVnoQVwH55FE2FT8=
    body: '{"type":"order.paid","timestamp":"2026-01-01T00:00:00Z","api_version":"2026-10","data":{"id":"00000000-0000-4000-8000-000000000001","total_amount":2000}}'
    events:
      - id: msg_madeup1
        type: order.paid
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000001"
        schemaVersion: "2026-10"
  - evidence: accepted by npm package @polar-sh/sdk 1.0.1
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXRlc3Rz
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,4XLvNYrd1BadzbMCTs2/q0kNyU86eyOlfpNUQQrw3g8=
    body: '{"type":"order.paid","timestamp":"2026-01-01T00:00:00Z","api_version":"2026-10","data":{"id":"00000000-0000-4000-8000-000000000001","total_amount":2000}}'
    events:
      - id: msg_madeup1
        type: order.paid
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000001"
        schemaVersion: "2026-10"
