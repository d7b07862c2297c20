title: Standard Webhooks
secret: "`whsec_…`"
subject: the value of `data.id`, if there is one
withoutTime: events without `timestamp`
examples:
  - evidence: signed by npm package standardwebhooks 1.4.2
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXN0YW5kYXJkMDAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,QedZ5DRsZlZVDlh5L2kXoFXS1sj4Ii++Von7ygXMcQ0=
    body: '{"type":"invoice.paid","timestamp":"2026-01-01T00:00:00Z","data":{"id":"inv_madeup1","note":"Käse"}}'
    events:
      - id: msg_madeup1
        type: invoice.paid
        time: "2026-01-01T00:00:00Z"
        subject: inv_madeup1
