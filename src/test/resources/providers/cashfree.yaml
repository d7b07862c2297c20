title: Cashfree
secret: client secret
examples:
  - evidence: accepted by npm package cashfree-pg 6.0.6
    secret: made-up-secret-for-cashfree
    now: 1767225600
    headers:
      Content-Type: application/json
      x-webhook-timestamp: "1767225600000"
      x-webhook-version: "2025-01-01"
      x-webhook-signature: r/wF2nwRKC+Bjwt0DlqYRL87YFO1UQx//T7UraJF398=
    body: '{"data":{"order":{"order_id":"order-1","order_amount":2000},"payment":{"cf_payment_id":"1001","payment_status":"SUCCESS"}},"event_time":"2026-01-01T05:30:00+05:30","type":"PAYMENT_SUCCESS_WEBHOOK"}'
    events:
      - id: "48e9ee73e9e79b554fe974b68055ef5cc496511d2bb41e0aa47847bf2c79cf48"
        type: PAYMENT_SUCCESS_WEBHOOK
        time: "2026-01-01T05:30:00+05:30"
        subject: order-1
        schemaVersion: "2025-01-01"
