title: Anthropic
secret: "`whsec_…`"
subject: the session or other object
examples:
  - evidence: accepted by npm package @anthropic-ai/sdk 1.25.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWFudGhyb3BpYzAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: event_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,YUGmn5esmeAy8oFyvaThY9E6gSdyfoeDzHPknrTGUyg=
    body: '{"type":"event","id":"event_madeup1","created_at":"2026-01-01T00:00:00Z","data":{"type":"session.created","id":"sesn_madeup1","session_id":"sesn_madeup1","organization_id":"00000000-0000-4000-8000-000000000001","workspace_id":"00000000-0000-4000-8000-000000000002"}}'
    events:
      - id: event_madeup1
        type: session.created
        time: "2026-01-01T00:00:00Z"
        subject: sesn_madeup1
