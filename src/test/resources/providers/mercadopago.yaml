title: Mercado Pago
secret: secret signature of webhooks
note: "The body is not signed, only the URL's `data.id`, the request id and the time, so treat an event as a hint: even the body's `data.id` could be forged. Act only on what the API returns for that id. IPN and QR Code notifications are not supported. An action such as `updated` gets its topic in front: `subscription_preapproval.updated`."
examples:
  - evidence: accepted by npm package mercadopago 3.6.1
    secret: made-up-secret-for-mercadopago
    query: "data.id=2000&type=payment"
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Request-Id: made-up-request
      X-Signature: ts=1767225600,v1=e640bc108789eecdffc105d23127b2c5433840a0506931726d5657341481a8d4
    body: '{"action":"payment.created","api_version":"v1","data":{"id":"2000"},"date_created":"2026-01-01T00:00:00Z","id":1001,"live_mode":false,"type":"payment"}'
    events:
      - id: "1001:2000"
        type: payment.created
        subject: "2000"
subject: the object, such as the payment, order or subscription
cases:
  - name: a retry with another request id is a duplicate
    requests:
      - headers: { X-Request-Id: "made-up-1" }
        query: "data.id=999&type=payment"
        body: '{"id":12345,"type":"payment","action":"payment.updated","data":{"id":"999"}}'
        expect: { type: "payment.updated", subject: "999" }
      - headers: { X-Request-Id: "made-up-2" }
        query: "data.id=999&type=payment"
        body: '{"id":12345,"type":"payment","action":"payment.updated","data":{"id":"999"}}'
        expect: { outcome: duplicate }
  - name: events of an order need no id
    requests:
      - headers: { X-Request-Id: "made-up-3" }
        query: "data.id=ORD1&type=order"
        body: '{"type":"order","action":"order.processed","data":{"id":"ORD1"}}'
        expect: { type: "order.processed", subject: "ORD1" }
      - headers: { X-Request-Id: "made-up-4" }
        query: "data.id=ORD1&type=order"
        body: '{"type":"order","action":"order.refunded","data":{"id":"ORD1"}}'
        expect: { type: "order.refunded", subject: "ORD1" }
  - name: versions of a merchant order are different events
    requests:
      - headers: { X-Request-Id: "made-up-5" }
        query: "data.id=777&type=topic_merchant_order_wh"
        body: '{"id":"777","type":"topic_merchant_order_wh","action":"create","version":0,"data":{"status":"opened"}}'
        expect: { type: "topic_merchant_order_wh.create", subject: "777" }
      - headers: { X-Request-Id: "made-up-6" }
        query: "data.id=777&type=topic_merchant_order_wh"
        body: '{"id":"777","type":"topic_merchant_order_wh","action":"update","version":1,"data":{"status":"opened"}}'
        expect: { type: "topic_merchant_order_wh.update", subject: "777" }
  - name: a subscription's type names its topic
    requests:
      - headers: { X-Request-Id: "made-up-7" }
        query: "data.id=abc1&type=subscription_preapproval"
        body: '{"id":12346,"type":"subscription_preapproval","action":"updated","data":{"id":"abc1"}}'
        expect: { type: "subscription_preapproval.updated", subject: "abc1" }
