title: Linear
secret: signing secret
examples:
  - evidence: accepted by npm package @linear/sdk 104.2.0
    secret: made-up-secret-for-linear
    now: 1767225600
    headers:
      Content-Type: application/json
      Linear-Delivery: "00000000-0000-4000-8000-000000000001"
      Linear-Event: Issue
      Linear-Signature: cdbc4cd2e5f1c08d286f48389f3b71717ab46e2936fc50b5d881afe234fd32ff
    body: '{"action":"create","type":"Issue","createdAt":"2026-01-01T00:00:00.000Z","data":{"id":"00000000-0000-4000-8000-000000000002","title":"Made-up Käse"},"organizationId":"00000000-0000-4000-8000-000000000003","webhookTimestamp":1767225600000,"webhookId":"00000000-0000-4000-8000-000000000004"}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: Issue.create
        time: "2026-01-01T00:00:00.000Z"
        subject: "00000000-0000-4000-8000-000000000002"
