title: Zendesk
secret: signing secret
examples:
  - source: https://developer.zendesk.com/documentation/webhooks/verifying/
    secret: made-up-secret-for-zendesk
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Zendesk-Webhook-Invocation-Id: "1001"
      X-Zendesk-Webhook-Signature-Timestamp: "2026-01-01T00:00:00Z"
      X-Zendesk-Webhook-Signature: Gc49ppS5QjLx9fY/CXJQ1uOGTlpVKOS5HB/bwvb16lg=
    body: '{"type":"zen:event-type:ticket.created","account_id":1,"id":"00000000-0000-4000-8000-000000000001","time":"2026-01-01T00:00:00Z","zendesk_event_version":"2022-11-06","subject":"zen:ticket:7","detail":{"id":"7","subject":"2000 × Käse"},"event":{}}'
    events:
      - id: "1001"
        type: zen:event-type:ticket.created
        time: "2026-01-01T00:00:00Z"
        subject: zen:ticket:7
        schemaVersion: "2022-11-06"
