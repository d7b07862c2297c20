id: steps@1
types: [step]
reads:
  - { field: orderId, type: string }
order: { key: orderId, mode: strict }
deliver-to: steps
