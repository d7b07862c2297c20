title: Pipedrive
secret: "`user:password`"
note: For webhooks of versions 1 and 2.
examples:
  - source: https://pipedrive.readme.io/docs/guide-for-webhooks-v2
    secret: made-up:made-up-secret-for-pipedrive
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Basic bWFkZS11cDptYWRlLXVwLXNlY3JldC1mb3ItcGlwZWRyaXZl
    body: '{"meta":{"action":"create","entity":"deal","entity_id":"7","id":"00000000-0000-4000-8000-000000000001","timestamp":"2026-01-01T00:00:00.000Z","version":"2.0","attempt":1},"data":{"id":7,"title":"2000 × Käse"},"previous":null}'
    events:
      - id: "00000000-0000-4000-8000-000000000001-7"
        type: create.deal
        time: "2026-01-01T00:00:00.000Z"
        subject: "7"
        schemaVersion: "2.0"
