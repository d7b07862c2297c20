title: Razorpay
secret: webhook secret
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
