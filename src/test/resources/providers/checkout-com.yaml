title: Checkout.com
secret: signature key
examples:
  - evidence: accepted by Checkout.com's checkout-woocommerce-plugin, commit 71f231b
    secret: made-up-secret-for-checkout-com
    now: 1767225600
    headers:
      Content-Type: application/json
      Cko-Signature: "23bf4f6e1fc3ab261adadbdf47a38c3b730746fbde04ea8312c1c4f8b6759757"
    body: '{"id":"evt_madeup1","type":"payment_captured","created_on":"2026-01-01T00:00:00Z","data":{"id":"pay_madeup1","amount":2000}}'
    events:
      - id: evt_madeup1
        type: payment_captured
        time: "2026-01-01T00:00:00Z"
        subject: pay_madeup1
