title: Postmark
secret: "`user:password`, as in the address given to Postmark"
subject: the message and its recipient; for a subscription change, the stream and the recipient
withoutTime: inbound messages
compared: Postmark's documentation, and the fixtures of symfony/postmark-mailer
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
        subject: "00000000-0000-4000-8000-000000000001#ada@example.com"
cases:
  - name: two recipients of a message do not supersede each other
    requests:
      - body: '{"RecordType":"Delivery","MessageID":"m1","Recipient":"ada@example.com","DeliveredAt":"2026-01-01T00:00:09Z"}'
        expect: { type: "Delivery", time: "2026-01-01T00:00:09Z", subject: "m1#ada@example.com" }
      - body: '{"RecordType":"Bounce","MessageID":"m1","Email":"bob@example.com","BouncedAt":"2026-01-01T00:00:01Z"}'
        expect: { type: "Bounce", time: "2026-01-01T00:00:01Z", subject: "m1#bob@example.com" }
  - name: a reactivation supersedes an earlier suppression
    requests:
      - body: '{"RecordType":"SubscriptionChange","MessageID":null,"Recipient":"ada@example.com","ChangedAt":"2026-01-01T00:00:09Z","ServerID":7,"MessageStream":"news","SuppressSending":false}'
        expect: { type: "SubscriptionChange", time: "2026-01-01T00:00:09Z", subject: "7/news#ada@example.com" }
      - body: '{"RecordType":"SubscriptionChange","MessageID":"m2","Recipient":"ada@example.com","ChangedAt":"2026-01-01T00:00:01Z","ServerID":7,"MessageStream":"news","SuppressSending":true}'
        expect: { type: "SubscriptionChange", time: "2026-01-01T00:00:01Z", subject: "7/news#ada@example.com", outcome: superseded }
  - name: complaints, opens and inbound messages have subjects
    requests:
      - body: '{"RecordType":"SpamComplaint","MessageID":"m3","Email":"ada@example.com","BouncedAt":"2026-01-01T00:00:09Z"}'
        expect: { type: "SpamComplaint", time: "2026-01-01T00:00:09Z", subject: "m3#ada@example.com" }
      - body: '{"RecordType":"Open","MessageID":"m3","Recipient":"ada@example.com","ReceivedAt":"2026-01-01T00:00:01Z"}'
        expect: { type: "Open", time: "2026-01-01T00:00:01Z", subject: "m3#ada@example.com", outcome: superseded }
      - body: '{"MessageID":"m4","From":"ada@example.com"}'
        expect: { type: "Inbound", time: "", subject: "m4" }
