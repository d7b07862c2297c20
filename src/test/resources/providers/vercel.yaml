title: Vercel
secret: secret, or the integration's client secret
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
