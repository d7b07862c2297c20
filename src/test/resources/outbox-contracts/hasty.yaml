id: hasty@1
types: [hasty]
result-version: 1
accepts: [{ version: 1 }]
reads:
  - { field: orderId, type: string }
deliver-to: hasty
