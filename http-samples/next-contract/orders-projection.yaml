# The sample contract, extended with the schema versions 3 and 4.
id: orders-projection@1
types: [com.example.order.status.changed]
result-version: 1
accepts:
  - { version: 1, dataschema: "https://example.test/schemas/order-status/1" }
  - { version: 2, dataschema: "https://example.test/schemas/order-status/2" }
  - { version: 3 }
  - { version: 4 }
reads:
  - { field: orderId, type: string }
  - { field: status, type: string }
