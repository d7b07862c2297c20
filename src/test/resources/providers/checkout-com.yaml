title: Checkout.com
secret: signature key
subject: the object, such as the payment or authentication session
compared: the captured payments and authentications of hookdeck/webhook-samples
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
cases:
  - name: payments and authentications are ordered separately
    requests:
      - body: '{"id":"evt_1","type":"payment_voided","created_on":"2026-01-01T00:02:00Z","data":{"id":"pay_1","action_id":"act_2"}}'
        expect: { subject: "pay_1", time: "2026-01-01T00:02:00Z" }
      - body: '{"id":"evt_2","type":"payment_approved","created_on":"2026-01-01T00:01:00Z","data":{"id":"pay_1","action_id":"act_1"}}'
        expect: { outcome: superseded }
      - body: '{"id":"evt_3","type":"authentication_approved","created_on":"2026-01-01T00:00:00Z","data":{"session_id":"session-1"}}'
        expect: { subject: "session-1" }
