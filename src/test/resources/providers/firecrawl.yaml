title: Firecrawl
secret: account's webhook secret
subject: the job, which all its pages share
examples:
  - source: https://docs.firecrawl.dev/webhooks/overview
    secret: made-up-secret-for-firecrawl
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Firecrawl-Signature: sha256=1e3a46f5c6c71f353574c3c70909a7b6e75a2d4454ab37385582c7756225066f
    body: '{"success":true,"type":"crawl.completed","id":"00000000-0000-4000-8000-000000000001","data":[],"metadata":{}}'
    events:
      - id: "9eab7ddd26ab4291bcc9f85df2285c9d3c73ab6190fe8b2aa5d8bc948712a938"
        type: crawl.completed
        subject: "00000000-0000-4000-8000-000000000001"
