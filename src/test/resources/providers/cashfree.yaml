title: Cashfree
secret: client secret
subject: the order, refund, dispute or settlement; otherwise none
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
cases:
  - name: refunds, disputes and settlements have a subject
    requests:
      - body: '{"type":"REFUND_STATUS_WEBHOOK","event_time":"2026-01-01T00:00:00Z","data":{"refund":{"cf_refund_id":101}}}'
        expect: { subject: "101" }
      - body: '{"type":"DISPUTE_CLOSED","event_time":"2026-01-01T00:00:00Z","data":{"dispute":{"dispute_id":"202"}}}'
        expect: { subject: "202" }
      - body: '{"type":"SETTLEMENT_SUCCESS","event_time":"2026-01-01T00:00:00Z","data":{"settlement":{"settlement_id":303}}}'
        expect: { subject: "303" }
