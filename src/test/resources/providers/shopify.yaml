title: Shopify
secret: app's client secret, or the key on the shop's page of webhooks
note: Also Shopify's Events, with types such as `Product.update`.
examples:
  - evidence: accepted by npm package @shopify/shopify-api 13.1.0
    secret: made-up-secret-for-shopify
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Shopify-Topic: orders/create
      X-Shopify-Shop-Domain: made-up.myshopify.com
      X-Shopify-API-Version: "2026-10"
      X-Shopify-Webhook-Id: "00000000-0000-4000-8000-000000000001"
      X-Shopify-Event-Id: "00000000-0000-4000-8000-000000000002"
      X-Shopify-Triggered-At: "2026-01-01T00:00:00Z"
      X-Shopify-Hmac-Sha256: "7OeIDVYaHyMK4WrIIlx42SaiEY2XkfEfpXynuuUxLww="
    body: '{"id":1001,"note":"Käse","total_price":"2000.00"}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: orders/create
        time: "2026-01-01T00:00:00Z"
        subject: "1001"
        schemaVersion: "2026-10"
        shop: made-up.myshopify.com
  - evidence: accepted by npm package @shopify/shopify-api 13.1.0
    secret: made-up-secret-for-shopify
    now: 1767225600
    headers:
      Content-Type: application/json
      shopify-topic: Product
      shopify-action: update
      shopify-shop-domain: made-up.myshopify.com
      shopify-api-version: unstable
      shopify-webhook-id: "00000000-0000-4000-8000-000000000003"
      shopify-event-id: "00000000-0000-4000-8000-000000000004"
      shopify-resource-id: gid://shopify/Product/1001
      shopify-triggered-at: "2026-01-01T00:00:00Z"
      shopify-hmac-sha256: "7f4DeaiSMTbjaO3CouE+3ZAzS3fG65/WkYdRAl+Dm3Y="
    body: '{"topic":"Product","action":"update","handle":"prices","data":{"product":{"id":"gid://shopify/Product/1001","title":"Käse"}}}'
    events:
      - id: "00000000-0000-4000-8000-000000000003"
        type: Product.update
        time: "2026-01-01T00:00:00Z"
        subject: gid://shopify/Product/1001
        schemaVersion: unstable
        shop: made-up.myshopify.com
