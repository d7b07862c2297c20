title: Svix
secret: "`whsec_…`"
examples:
  - evidence: signed by npm package svix 1.99.1
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXN2aXgwMDAwMDAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      svix-id: msg_madeup1
      svix-timestamp: "1767225600"
      svix-signature: v1,v9ULWA5ft676w7lMUGTxJy0ZDz3jpjrTTK8tFXPDFWs=
    body: '{"type":"invoice.paid","timestamp":"2026-01-01T00:00:00Z","data":{"id":"inv_madeup1","note":"Käse"}}'
    events:
      - id: msg_madeup1
        type: invoice.paid
