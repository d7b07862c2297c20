id: orders
from: [shop]
types: [com.example.order.status.changed]
accepts:
  - { version: 1 }
reads:
  - { field: orderId, type: string }
  - { field: status, type: string }
deliver-to: service
