title: Sanity
secret: webhook secret
subject: the document
examples:
  - evidence: signed by npm package @sanity/webhook 4.0.4
    secret: made-up-secret-for-sanity
    now: 1767225600
    headers:
      Content-Type: application/json
      idempotency-key: madeup1
      sanity-operation: update
      sanity-transaction-time: "2026-01-01T00:00:00Z"
      sanity-document-id: made-up-post
      sanity-webhook-signature: t=1767225600000,v1=Z1EiAZWMq4SUEhisDGUgo3fWkK6_Wyd2HkUmNW4GFpg
    body: '{"_id":"made-up-post","_type":"post","_rev":"madeup1","title":"Käse"}'
    events:
      - id: madeup1
        type: update
        time: "2026-01-01T00:00:00Z"
        subject: made-up-post
