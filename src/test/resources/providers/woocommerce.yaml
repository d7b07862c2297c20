title: WooCommerce
secret: webhook secret
note: WooCommerce does not retry. A webhook's deliveries within one second share their delivery id.
subject: the order, product, coupon or customer; an action's argument if it is a single value
withoutTime: deletions and actions
compared: the source of woocommerce/woocommerce, and the requests in hookdeck/webhook-samples
examples:
  - evidence: signed by WordPress plugin WooCommerce 2.4.7
    secret: made-up-secret-for-woocommerce
    now: 1767225600
    headers:
      Content-Type: application/json
      X-WC-Webhook-Topic: order.created
      X-WC-Webhook-ID: "7"
      X-WC-Webhook-Delivery-ID: "0123456789abcdef0123456789abcdef"
      X-WC-Webhook-Signature: gX1tp+0smWBVHiNV3EW7eub9TlEqz7+JdHeq4o5H1aU=
    body: '{"id":1001,"status":"processing","total":"2000.00"}'
    events:
      - id: "0123456789abcdef0123456789abcdef:898e39e24d0bc40e20266e8f017e5c4735733b59a0ea7fd89982e7e9a2582f8c"
        type: order.created
        subject: "1001"
  - source: https://github.com/woocommerce/woocommerce/blob/trunk/plugins/woocommerce/includes/class-wc-webhook.php
    secret: made-up-secret-for-woocommerce
    now: 1767225600
    method: POST
    headers:
      Content-Type: application/x-www-form-urlencoded
    body: webhook_id=7
    answer: ok
cases:
  - name: a customer does not supersede the order with the same number
    requests:
      - headers: { X-WC-Webhook-Topic: "customer.updated", X-WC-Webhook-Resource: "customer", X-WC-Webhook-Delivery-ID: "delivery113" }
        body: '{"id":21,"date_modified_gmt":"2026-01-01T00:02:00"}'
        expect: { type: "customer.updated", subject: "customer/21", time: "2026-01-01T00:02:00Z" }
      - headers: { X-WC-Webhook-Topic: "order.updated", X-WC-Webhook-Resource: "order", X-WC-Webhook-Delivery-ID: "delivery114" }
        body: '{"id":21,"date_modified_gmt":"2026-01-01T00:01:00"}'
        expect: { type: "order.updated", subject: "21", time: "2026-01-01T00:01:00Z" }
  - name: an action's subject is its argument
    requests:
      - headers: { X-WC-Webhook-Topic: "action.woocommerce_payment_complete", X-WC-Webhook-Resource: "action", X-WC-Webhook-Delivery-ID: "delivery115" }
        body: '{"action":"woocommerce_payment_complete","arg":22}'
        expect: { type: "action.woocommerce_payment_complete", subject: "22", time: "" }
  - name: a product keeps its subject until it is deleted
    requests:
      - headers: { X-WC-Webhook-Topic: "product.updated", X-WC-Webhook-Resource: "product", X-WC-Webhook-Delivery-ID: "delivery116" }
        body: '{"id":23,"date_modified_gmt":"2026-01-01T00:02:00"}'
        expect: { type: "product.updated", subject: "23", time: "2026-01-01T00:02:00Z" }
      - headers: { X-WC-Webhook-Topic: "product.created", X-WC-Webhook-Resource: "product", X-WC-Webhook-Delivery-ID: "delivery117" }
        body: '{"id":23,"date_modified_gmt":"2026-01-01T00:01:00"}'
        expect: { type: "product.created", subject: "23", time: "2026-01-01T00:01:00Z", outcome: superseded }
      - headers: { X-WC-Webhook-Topic: "product.deleted", X-WC-Webhook-Resource: "product", X-WC-Webhook-Delivery-ID: "delivery118" }
        body: '{"id":23}'
        expect: { type: "product.deleted", subject: "23", time: "" }
