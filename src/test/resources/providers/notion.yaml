title: Notion
secret: verification token, which is only in Notion's first request
note: Read `verification_token` from that request in a proxy or tunnel.
subject: the page, database, comment or other entity
examples:
  - evidence: signed by npm package @notionhq/client 5.26.0
    secret: made-up-secret-for-notion
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Notion-Signature: sha256=88c7516de07a12ea0d226dbe148081d44d62eea0d33b37514aba3cf0c8942d31
    body: '{"id":"00000000-0000-4000-8000-000000000001","timestamp":"2026-01-01T00:00:00.000Z","workspace_name":"2000 × Käse","type":"page.created","attempt_number":1,"api_version":"2025-09-03","entity":{"id":"madeup1","type":"page"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: page.created
        time: "2026-01-01T00:00:00.000Z"
        subject: madeup1
        schemaVersion: "2025-09-03"
  - source: https://developers.notion.com/reference/webhooks
    secret: made-up-secret-for-notion
    method: POST
    now: 1767225600
    headers:
      Content-Type: application/json
    body: '{"verification_token":"made-up-token"}'
    answer: ok
