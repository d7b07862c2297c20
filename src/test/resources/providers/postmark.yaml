title: Postmark
secret: "`user:password`, as in the address given to Postmark"
examples:
  - source: https://postmarkapp.com/developer/webhooks/webhooks-overview
    secret: made-up:made-up-secret-for-postmark
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Basic bWFkZS11cDptYWRlLXVwLXNlY3JldC1mb3ItcG9zdG1hcms=
    body: '{"RecordType":"Delivery","ServerID":2000,"MessageID":"00000000-0000-4000-8000-000000000001","Recipient":"ada@example.com","DeliveredAt":"2026-01-01T00:00:00Z"}'
    events:
      - id: "4dffba1a548406ee123162e2662c07f913d34aefe241298f2ba0236001d0fe00"
        type: Delivery
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000001"
