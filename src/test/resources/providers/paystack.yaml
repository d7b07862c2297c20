title: Paystack
secret: account's secret key, `sk_…`
examples:
  - evidence: accepted by Paystack's PHP package pstk/paystack-magento2-module 3.0.11
    secret: made-up-secret-for-paystack
    now: 1767225600
    headers:
      Content-Type: application/json
      x-paystack-signature: d5afbd33b3a1884c8522890ff1ff3becfe68db678a54a98c6a890e5f6ebc00c60067a11713218132ea61beb74b9b43d99c97291ffaa899003b00dc93e264b339
    body: '{"event":"charge.success","data":{"id":1001,"reference":"order-1","amount":2000,"currency":"NGN","paid_at":"2026-01-01T00:00:00Z"}}'
    events:
      - id: "24694067707af78581e3938315fba5495b7a1a62d32efddf82787c4b8450b46c"
        type: charge.success
        subject: order-1
