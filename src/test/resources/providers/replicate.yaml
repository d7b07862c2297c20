title: Replicate
secret: account's signing secret, `whsec_…`
subject: the prediction or training
examples:
  - evidence: accepted by npm package replicate 1.4.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXJlcGxpY2F0ZTAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,jZ4U1zOAr6d7jLUaijeFzCXn9VLLo0sL2PT/p9ZnAg8=
    body: '{"id":"madeup1","status":"succeeded","input":{"prompt":"Käse"},"output":["Gouda"],"created_at":"2026-01-01T00:00:00Z","completed_at":"2026-01-01T00:00:00Z"}'
    events:
      - id: msg_madeup1
        type: succeeded
        time: "2026-01-01T00:00:00Z"
        subject: madeup1
cases:
  - name: a report of progress is older than the result
    requests:
      - headers: { webhook-id: msg_case132 }
        body: '{"id":"prediction1","status":"starting","created_at":"2026-01-01T00:00:00Z","started_at":null,"completed_at":null}'
        expect: { type: "starting", time: "2026-01-01T00:00:00Z" }
      - headers: { webhook-id: msg_case133 }
        body: '{"id":"prediction1","status":"succeeded","created_at":"2026-01-01T00:00:00Z","started_at":"2026-01-01T00:00:02Z","completed_at":"2026-01-01T00:00:09Z"}'
        expect: { type: "succeeded", time: "2026-01-01T00:00:09Z" }
      - headers: { webhook-id: msg_case134 }
        body: '{"id":"prediction1","status":"processing","created_at":"2026-01-01T00:00:00Z","started_at":"2026-01-01T00:00:02Z","completed_at":null}'
        expect: { type: "processing", time: "2026-01-01T00:00:02Z", outcome: superseded }
