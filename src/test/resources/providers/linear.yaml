title: Linear
secret: signing secret
subject: the changed object, notification or agent session; otherwise the app's user or the organization
compared: the types of Linear's SDK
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
cases:
  - name: events without data have a subject
    requests:
      - headers: { Linear-Delivery: "made-up-156" }
        body: '{"type":"IssueSLA","action":"breached","createdAt":"2026-01-01T00:00:00Z","webhookTimestamp":1767225600000,"organizationId":"org-1","issueData":{"id":"issue-1"}}'
        expect: { type: "IssueSLA.breached", subject: "issue-1" }
      - headers: { Linear-Delivery: "made-up-157" }
        body: '{"type":"AgentSessionEvent","action":"created","createdAt":"2026-01-01T00:00:00Z","webhookTimestamp":1767225600000,"organizationId":"org-1","agentSession":{"id":"session-1"},"appUserId":"user-1"}'
        expect: { type: "AgentSessionEvent.created", subject: "session-1" }
      - headers: { Linear-Delivery: "made-up-158" }
        body: '{"type":"OAuthApp","action":"revoked","createdAt":"2026-01-01T00:00:00Z","webhookTimestamp":1767225600000,"organizationId":"org-1"}'
        expect: { type: "OAuthApp.revoked", subject: "org-1" }
