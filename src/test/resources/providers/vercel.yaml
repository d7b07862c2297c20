title: Vercel
secret: secret, or the integration's client secret
subject: the deployment, project, domain, invoice or integration's configuration; otherwise none
compared: the schemas of vercel/example-marketplace-integration
examples:
  - source: https://vercel.com/docs/webhooks
    secret: made-up-secret-for-vercel
    now: 1767225600
    headers:
      Content-Type: application/json
      x-vercel-signature: bd518b9e8a5467f6764710f64dda23bc32ed205a
    body: '{"id":"madeup1","type":"deployment.created","createdAt":1767225600000,"payload":{"deployment":{"id":"dpl_madeup1"},"project":{"id":"prj_madeup1"}}}'
    events:
      - id: madeup1
        type: deployment.created
        time: "2026-01-01T00:00:00Z"
        subject: dpl_madeup1
cases:
  - name: events without a project have a subject
    requests:
      - body: '{"id":"made-up-159","type":"domain.created","createdAt":1767225600000,"payload":{"domain":{"name":"shop.example"}}}'
        expect: { subject: "shop.example" }
      - body: '{"id":"made-up-160","type":"marketplace.invoice.paid","createdAt":1767225600000,"payload":{"invoiceId":"inv_1"}}'
        expect: { subject: "inv_1" }
      - body: '{"id":"made-up-161","type":"integration-configuration.removed","createdAt":1767225600000,"payload":{"configuration":{"id":"icfg_1"}}}'
        expect: { subject: "icfg_1" }
