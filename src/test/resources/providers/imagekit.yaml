title: ImageKit
secret: webhook secret, `whsec_…`
examples:
  - evidence: accepted by npm package @imagekit/nodejs 7.13.0
    secret: whsec_made-up-secret-for-imagekit
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,ckyAEw04ovLjIwVDZR+KBbDDJFjp/0JQjFd8+7koaUg=
    body: '{"id":"00000000-0000-4000-8000-000000000001","type":"file.deleted","created_at":"2026-01-01T00:00:00.000Z","data":{"fileId":"madeup1"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: file.deleted
        time: "2026-01-01T00:00:00.000Z"
        subject: madeup1
