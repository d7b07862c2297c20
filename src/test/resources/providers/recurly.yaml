title: Recurly
secret: secret key
note: "Choose JSON: XML is not signed."
subject: the object, such as the subscription, invoice or payment
examples:
  - evidence: accepted by Ruby library recurly 4.48.0
    secret: made-up-secret-for-recurly
    now: 1767225600
    headers:
      Content-Type: application/json
      recurly-notification-id: madeupnotification1
      recurly-signature: "1767225600000,df363449b5ed0d26b2e65bd6a04e05cda59b161780917b0db667253d2a03605a"
    body: '{"id":"madeup1","object_type":"account","site_id":"madeupsite","event_type":"created","event_time":"2026-01-01T00:00:00Z","account_code":"customer-2000"}'
    events:
      - id: madeupnotification1
        type: account.created
        time: "2026-01-01T00:00:00Z"
        subject: "madeup1"
cases:
  - name: each object has its own order
    requests:
      - headers: { recurly-notification-id: "notification159" }
        body: '{"id":"s1","object_type":"subscription","event_type":"renewed","event_time":"2026-01-01T00:03:00Z"}'
        expect: { type: "subscription.renewed", subject: "s1", time: "2026-01-01T00:03:00Z" }
      - headers: { recurly-notification-id: "notification160" }
        body: '{"id":"p1","object_type":"payment","event_type":"scheduled","event_time":"2026-01-01T00:02:00Z"}'
        expect: { type: "payment.scheduled", subject: "p1", time: "2026-01-01T00:02:00Z" }
      - headers: { recurly-notification-id: "notification161" }
        body: '{"id":"s1","object_type":"subscription","event_type":"created","event_time":"2026-01-01T00:01:00Z"}'
        expect: { type: "subscription.created", subject: "s1", time: "2026-01-01T00:01:00Z", outcome: superseded }
