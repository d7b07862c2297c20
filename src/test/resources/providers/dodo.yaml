title: Dodo Payments
secret: "`whsec_…`"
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
