id: verbatim@1
types: [verbatim]
result-version: 1
accepts:
  - { version: 1 }
  - { version: 2, adapt: [{ field: orderId, pointer: /orderNumber }] }
reads:
  - { field: orderId, type: string }
deliver-to: verbatim
