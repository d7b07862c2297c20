title: BigCommerce
secret: app's client secret
examples:
  - source: https://docs.bigcommerce.com/developer/docs/integrations/webhooks/https
    secret: made-up-secret-for-bigcommerce
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,jV1yeaczFXL2E8qskqdDJxDGXjtzNEZKD8AI2nemxgw=
    body: '{"scope":"store/order/created","store_id":"1001","data":{"type":"order","id":2000},"hash":"0000000000000000000000000000000000000000","created_at":1767225600,"producer":"stores/madeup"}'
    events:
      - id: "9bc43786f131652dab36bed3f57cc8b100014a5e29a368c516a6f3dd4a6e0735"
        type: store/order/created
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
