title: PortOne
secret: "`whsec_…`"
subject: the payment; events of billing keys have none
examples:
  - evidence: accepted by npm package @portone/server-sdk 0.19.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXRlc3Rz
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,VcO2V379p0RwS6Zfs2NBJNOZ4r0zhYVvNQkQDotRdZs=
    body: '{"type":"Transaction.Paid","timestamp":"2026-01-01T00:00:00Z","data":{"paymentId":"order-2000","storeId":"store-madeup","transactionId":"00000000-0000-4000-8000-000000000001"}}'
    events:
      - id: msg_madeup1
        type: Transaction.Paid
        time: "2026-01-01T00:00:00Z"
        subject: order-2000
