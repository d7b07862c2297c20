id: invoices@1
types: [com.example.order.status.changed]
result-version: 1
accepts: [{ version: 1, schema: order.json }]
reads: [{ field: status, type: string }]
deliver-to: invoices
