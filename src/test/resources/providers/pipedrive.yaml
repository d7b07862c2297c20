title: Pipedrive
secret: "`user:password`"
note: For webhooks of versions 1 and 2.
subject: the deal, person or other object
compared: the requests of version 1 in hookdeck/webhook-samples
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
        subject: "deal/7"
        schemaVersion: "2.0"
cases:
  - name: a deal does not supersede a person with the same number
    requests:
      - body: '{"meta":{"v":1,"action":"updated","object":"deal","id":11,"timestamp":1767225609,"timestamp_micro":1767225609000000}}'
        expect: { type: "updated.deal", time: "2026-01-01T00:00:09Z", subject: "deal/11" }
      - body: '{"meta":{"v":1,"action":"deleted","object":"person","id":11,"timestamp":1767225602,"timestamp_micro":1767225602000000}}'
        expect: { type: "deleted.person", time: "2026-01-01T00:00:02Z", subject: "person/11" }
      - body: '{"meta":{"v":1,"action":"added","object":"deal","id":11,"timestamp":1767225601,"timestamp_micro":1767225601000000}}'
        expect: { type: "added.deal", time: "2026-01-01T00:00:01Z", subject: "deal/11", outcome: superseded }
