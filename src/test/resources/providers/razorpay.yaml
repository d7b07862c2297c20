title: Razorpay
secret: webhook secret
subject: the object, such as the payment, refund or subscription; otherwise the account
withoutTime: payment links, and some events of tokens
compared: the examples of razorpay/markdown-docs
examples:
  - evidence: accepted by npm package razorpay 2.9.8
    secret: made-up-secret-for-razorpay
    now: 1767225600
    headers:
      Content-Type: application/json
      x-razorpay-event-id: MadeUp00000001
      X-Razorpay-Signature: "0fc9a201505126296941283ebc5ba8d324a900c7bd598bd725a9d181799edb3c"
    body: '{"entity":"event","account_id":"acc_madeup1","event":"payment.captured","contains":["payment"],"payload":{"payment":{"entity":{"id":"pay_madeup1","amount":2000}}},"created_at":1767225600}'
    events:
      - id: MadeUp00000001
        type: payment.captured
        time: "2026-01-01T00:00:00Z"
        subject: "pay_madeup1"
cases:
  - name: a payment is the subject of its events
    requests:
      - body: '{"account_id":"acc_madeup","event":"payment.captured","created_at":1767225660,"payload":{"payment":{"entity":{"id":"pay_madeup1"}}}}'
        expect: { subject: "pay_madeup1", time: "2026-01-01T00:01:00Z" }
      - body: '{"account_id":"acc_madeup","event":"payment.authorized","created_at":1767225600,"payload":{"payment":{"entity":{"id":"pay_madeup1"}}}}'
        expect: { outcome: superseded }
  - name: two transfers do not supersede each other
    requests:
      - body: '{"account_id":"acc_madeup","event":"transfer.processed","created_at":1767225660,"payload":{"transfer":{"entity":{"id":"trf_1"}}}}'
        expect: { subject: "trf_1" }
      - body: '{"account_id":"acc_madeup","event":"transfer.processed","created_at":1767225600,"payload":{"transfer":{"entity":{"id":"trf_2"}}}}'
        expect: { subject: "trf_2" }
  - name: events of a payment link have no time
    requests:
      - body: '{"account_id":"acc_madeup","event":"payment_link.paid","created_at":1767225600,"payload":{"payment":{"entity":{"id":"pay_2"}},"payment_link":{"entity":{"id":"plink_1"}}}}'
        expect: { subject: "plink_1", time: "" }
  - name: an event that also contains a payment belongs to its own object
    requests:
      - body: '{"account_id":"acc_madeup","event":"refund.processed","created_at":1767225600,"payload":{"payment":{"entity":{"id":"pay_3"}},"refund":{"entity":{"id":"rfnd_1"}}}}'
        expect: { type: "refund.processed", subject: "rfnd_1" }
      - body: '{"account_id":"acc_madeup","event":"subscription.charged","created_at":1767225600,"payload":{"payment":{"entity":{"id":"pay_3"}},"subscription":{"entity":{"id":"sub_1"}}}}'
        expect: { type: "subscription.charged", subject: "sub_1" }
      - body: '{"account_id":"acc_madeup","event":"payment.dispute.won","created_at":1767225600,"payload":{"payment":{"entity":{"id":"pay_3"}},"dispute":{"entity":{"id":"disp_1"}}}}'
        expect: { type: "payment.dispute.won", subject: "disp_1" }
