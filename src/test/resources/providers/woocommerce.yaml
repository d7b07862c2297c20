title: WooCommerce
secret: webhook secret
note: WooCommerce does not retry. A webhook's deliveries within one second share their delivery id.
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
