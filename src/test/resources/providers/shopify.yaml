title: Shopify
secret: app's client secret, or the key on the shop's page of webhooks
note: Also Shopify's Events, with types such as `Product.update`.
subject: the object, such as the order, product or inventory level; none for a few topics, such as audit events
compared: the requests in hookdeck/webhook-samples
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
        eventid: "00000000-0000-4000-8000-000000000002"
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
        eventid: "00000000-0000-4000-8000-000000000004"
cases:
  - name: an inventory level keeps its subject when it is disconnected
    requests:
      - headers: { X-Shopify-Topic: "inventory_levels/disconnect", X-Shopify-Webhook-Id: "webhook-101", X-Shopify-Triggered-At: "2026-01-01T00:03:00Z" }
        body: '{"inventory_item_id":31,"location_id":1}'
        expect: { type: "inventory_levels/disconnect", subject: "31#1", time: "2026-01-01T00:03:00Z" }
      - headers: { X-Shopify-Topic: "inventory_levels/disconnect", X-Shopify-Webhook-Id: "webhook-102", X-Shopify-Triggered-At: "2026-01-01T00:02:00Z" }
        body: '{"inventory_item_id":31,"location_id":2}'
        expect: { type: "inventory_levels/disconnect", subject: "31#2", time: "2026-01-01T00:02:00Z" }
      - headers: { X-Shopify-Topic: "inventory_levels/update", X-Shopify-Webhook-Id: "webhook-103", X-Shopify-Triggered-At: "2026-01-01T00:01:00Z" }
        body: '{"inventory_item_id":31,"location_id":1,"admin_graphql_api_id":"gid://shopify/InventoryLevel/1?inventory_item_id=31"}'
        expect: { type: "inventory_levels/update", subject: "31#1", time: "2026-01-01T00:01:00Z", outcome: superseded }
  - name: two billing cycles do not supersede each other
    requests:
      - headers: { X-Shopify-Topic: "subscription_billing_cycles/skip", X-Shopify-Webhook-Id: "webhook-104", X-Shopify-Triggered-At: "2026-01-01T00:02:00Z" }
        body: '{"subscription_contract_id":41,"cycle_index":2}'
        expect: { type: "subscription_billing_cycles/skip", subject: "41#2", time: "2026-01-01T00:02:00Z" }
      - headers: { X-Shopify-Topic: "subscription_billing_cycles/skip", X-Shopify-Webhook-Id: "webhook-105", X-Shopify-Triggered-At: "2026-01-01T00:01:00Z" }
        body: '{"subscription_contract_id":41,"cycle_index":1}'
        expect: { type: "subscription_billing_cycles/skip", subject: "41#1", time: "2026-01-01T00:01:00Z" }
  - name: topics without a top-level id have a subject
    requests:
      - headers: { X-Shopify-Topic: "app_purchases_one_time/update", X-Shopify-Webhook-Id: "webhook-106", X-Shopify-Triggered-At: "2026-01-01T00:01:00Z" }
        body: '{"app_purchase_one_time":{"admin_graphql_api_id":"gid://shopify/AppPurchaseOneTime/5"}}'
        expect: { type: "app_purchases_one_time/update", subject: "gid://shopify/AppPurchaseOneTime/5", time: "2026-01-01T00:01:00Z" }
      - headers: { X-Shopify-Topic: "product_feeds/incremental_sync", X-Shopify-Webhook-Id: "webhook-107", X-Shopify-Triggered-At: "2026-01-01T00:01:00Z" }
        body: '{"productFeed":{"id":"gid://shopify/ProductFeed/6"},"product":{"id":"gid://shopify/Product/7"}}'
        expect: { type: "product_feeds/incremental_sync", subject: "gid://shopify/ProductFeed/6#gid://shopify/Product/7", time: "2026-01-01T00:01:00Z" }
      - headers: { X-Shopify-Topic: "scheduled_product_listings/add", X-Shopify-Webhook-Id: "webhook-108", X-Shopify-Triggered-At: "2026-01-01T00:01:00Z" }
        body: '{"scheduled_product_listing":{"product_id":8}}'
        expect: { type: "scheduled_product_listings/add", subject: "8", time: "2026-01-01T00:01:00Z" }
      - headers: { X-Shopify-Topic: "locales/update", X-Shopify-Webhook-Id: "webhook-109", X-Shopify-Triggered-At: "2026-01-01T00:01:00Z" }
        body: '{"locale":"de"}'
        expect: { type: "locales/update", subject: "de", time: "2026-01-01T00:01:00Z" }
  - name: an order and its refund are separate subjects
    requests:
      - headers: { X-Shopify-Topic: "refunds/create", X-Shopify-Webhook-Id: "webhook-110", X-Shopify-Triggered-At: "2026-01-01T00:03:00Z" }
        body: '{"id":52,"order_id":51}'
        expect: { type: "refunds/create", subject: "52", time: "2026-01-01T00:03:00Z" }
      - headers: { X-Shopify-Topic: "orders/paid", X-Shopify-Webhook-Id: "webhook-111", X-Shopify-Triggered-At: "2026-01-01T00:02:00Z" }
        body: '{"id":51,"location_id":1}'
        expect: { type: "orders/paid", subject: "51", time: "2026-01-01T00:02:00Z" }
      - headers: { X-Shopify-Topic: "orders/updated", X-Shopify-Webhook-Id: "webhook-112", X-Shopify-Triggered-At: "2026-01-01T00:01:00Z" }
        body: '{"id":51}'
        expect: { type: "orders/updated", subject: "51", time: "2026-01-01T00:01:00Z", outcome: superseded }
