title: Autumn
secret: "`whsec_…`"
examples:
  - source: https://docs.useautumn.com/documentation/webhooks
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXRlc3Rz
    now: 1767225600
    headers:
      Content-Type: application/json
      svix-id: msg_madeup1
      svix-timestamp: "1767225600"
      svix-signature: v1,Duw5ywYikHP301Bo9aRGX7PKIXRZxiREdnRvxt2QV0U=
    body: '{"type":"billing.updated","data":{"customer_id":"customer-2000"}}'
    events:
      - id: msg_madeup1
        type: billing.updated
