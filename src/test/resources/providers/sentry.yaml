title: Sentry
secret: integration's client secret
note: A retry may have another id.
examples:
  - source: https://docs.sentry.io/integrations/integration-platform/webhooks/
    secret: made-up-secret-for-sentry
    now: 1767225600
    headers:
      Content-Type: application/json
      Request-ID: "00000000000040008000000000000001"
      Sentry-Hook-Resource: issue
      Sentry-Hook-Timestamp: "1767225600"
      Sentry-Hook-Signature: f982a82dccb250c43640951e0f5c8cb7f1925b7c43a52073e5f7196b5e55ec70
    body: '{"action":"created","installation":{"uuid":"00000000-0000-4000-8000-000000000002"},"data":{"issue":{"id":"1007","title":"Made up"}}}'
    events:
      - id: "00000000000040008000000000000001"
        type: issue.created
        time: "2026-01-01T00:00:00Z"
        subject: "1007"
