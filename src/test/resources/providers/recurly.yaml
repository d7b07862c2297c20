title: Recurly
secret: secret key
note: "Choose JSON: XML is not signed."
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
