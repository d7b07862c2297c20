title: BigCommerce
secret: app's client secret
note: 'An order and a product can have the same number as their subject. With `LATEST`, use one listener for each kind of object.'
subject: the object, such as the order or product; none for most settings
compared: the requests in hookdeck/webhook-samples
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
cases:
  - name: two prices of a list do not supersede each other
    requests:
      - body: '{"scope":"store/priceList/record/created","created_at":1767225720,"data":{"price_list_id":9,"variant_id":2,"currency":"EUR"}}'
        expect: { type: "store/priceList/record/created", subject: "9#2/EUR", time: "2026-01-01T00:02:00Z" }
      - body: '{"scope":"store/priceList/record/created","created_at":1767225660,"data":{"price_list_id":9,"variant_id":1,"currency":"EUR"}}'
        expect: { type: "store/priceList/record/created", subject: "9#1/EUR", time: "2026-01-01T00:01:00Z" }
  - name: an order does not supersede its refund
    requests:
      - body: '{"scope":"store/order/statusUpdated","created_at":1767225720,"data":{"type":"order","id":31}}'
        expect: { type: "store/order/statusUpdated", subject: "31", time: "2026-01-01T00:02:00Z" }
      - body: '{"scope":"store/order/refund/created","created_at":1767225660,"data":{"type":"order","id":31,"refund":{"refund_id":4}}}'
        expect: { type: "store/order/refund/created", subject: "31#4", time: "2026-01-01T00:01:00Z" }
