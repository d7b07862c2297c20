title: Dodo Payments
secret: "`whsec_…`"
subject: the object, such as the payment, refund or subscription
examples:
  - evidence: accepted by npm package dodopayments 2.52.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXRlc3Rz
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,45R7mbq4NdOOhe6Nizw5NzfinsLe5RBnYfv9tUs4gnw=
    body: '{"business_id":"bus_madeup1","type":"payment.succeeded","timestamp":"2026-01-01T00:00:00Z","data":{"payload_type":"Payment","payment_id":"pay_madeup1","total_amount":2000}}'
    events:
      - id: msg_madeup1
        type: payment.succeeded
        time: "2026-01-01T00:00:00Z"
        subject: "pay_madeup1"
cases:
  - name: each object is its own subject
    requests:
      - headers: { webhook-id: "msg_8" }
        body: '{"type":"dunning.started","timestamp":"2026-01-01T00:04:00Z","data":{"customer_id":"cus_1","subscription_id":"sub_1"}}'
        expect: { subject: "cus_1:sub_1" }
      - headers: { webhook-id: "msg_9" }
        body: '{"type":"refund.succeeded","timestamp":"2026-01-01T00:03:00Z","data":{"refund_id":"ref_1","payment_id":"pay_1"}}'
        expect: { subject: "ref_1" }
      - headers: { webhook-id: "msg_10" }
        body: '{"type":"license_key.created","timestamp":"2026-01-01T00:02:00Z","data":{"id":"lic_1","customer_id":"cus_1","payment_id":"pay_1"}}'
        expect: { subject: "lic_1" }
      - headers: { webhook-id: "msg_11" }
        body: '{"type":"payment.succeeded","timestamp":"2026-01-01T00:01:00Z","data":{"payment_id":"pay_1","subscription_id":"sub_1"}}'
        expect: { subject: "pay_1" }
      - headers: { webhook-id: "msg_12" }
        body: '{"type":"subscription.active","timestamp":"2026-01-01T00:00:00Z","data":{"subscription_id":"sub_1"}}'
        expect: { subject: "sub_1" }
