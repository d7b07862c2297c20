title: Hookdeck
secret: project's signing secret
note: If the body has no `type`, the type is unsigned too.
examples:
  - evidence: accepted by npm package @hookdeck/sdk 0.4.0
    secret: made-up-secret-for-hookdeck
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hookdeck-EventID: evt_madeup1
      X-Hookdeck-Source-Name: shop
      X-Hookdeck-Signature: EryhWomYL1VfNViiHTDfUzVTRfnjyZfcXu5DMuhcrL0=
    body: '{"type":"invoice.paid","timestamp":"2026-01-01T00:00:00Z","data":{"id":"inv_madeup1","note":"Käse"}}'
    events:
      - id: evt_madeup1:b60e2d24edcde78b9000397c49e150f93b20cc494bd660f47ae08d105263acfc
        type: invoice.paid
        sourcename: shop
