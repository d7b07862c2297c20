title: Sentry
secret: integration's client secret
note: 'A retry is a new event, unless its action is `created`. The time is that of sending, so a retry counts as the latest event.'
subject: the issue, error, comment, metric alert or installation; otherwise none
compared: Sentry's source code and documentation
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
      - id: "3eacaa657053446f0d0eb91e87d62c623cec561041a102e2fd8e79e36013b01a"
        type: issue.created
        time: "2026-01-01T00:00:00Z"
        subject: "1007"
  - source: https://docs.sentry.io/integrations/integration-platform/webhooks/
    headers:
      Content-Type: application/json
      Request-ID: "00000000000040008000000000000002"
      Sentry-Hook-Resource: issue
      Sentry-Hook-Timestamp: "1767225600"
    body: '{"action":"resolved","data":{"issue":{"id":"1007"}}}'
    events:
      - { id: "00000000000040008000000000000002", type: issue.resolved, time: "2026-01-01T00:00:00Z", subject: "1007" }
cases:
  - name: a retry of a creation is a duplicate
    requests:
      - headers: { Request-ID: "made-up-140", Sentry-Hook-Resource: "issue", Sentry-Hook-Timestamp: "1767225600" }
        body: '{"action":"created","data":{"issue":{"id":"21"}}}'
        expect: { subject: "21" }
      - headers: { Request-ID: "made-up-141", Sentry-Hook-Resource: "issue", Sentry-Hook-Timestamp: "1767225609" }
        body: '{"action":"created","data":{"issue":{"id":"21"}}}'
        expect: { outcome: "duplicate" }
  - name: an issue can be resolved twice
    requests:
      - headers: { Request-ID: "made-up-142", Sentry-Hook-Resource: "issue", Sentry-Hook-Timestamp: "1767225601" }
        body: '{"action":"resolved","data":{"issue":{"id":"22"}}}'
        expect: { subject: "22" }
      - headers: { Request-ID: "made-up-143", Sentry-Hook-Resource: "issue", Sentry-Hook-Timestamp: "1767225605" }
        body: '{"action":"resolved","data":{"issue":{"id":"22"}}}'
        expect: { subject: "22" }
  - name: alerts and comments have a subject
    requests:
      - headers: { Request-ID: "made-up-144", Sentry-Hook-Resource: "event_alert", Sentry-Hook-Timestamp: "1767225601" }
        body: '{"action":"triggered","data":{"event":{"event_id":"ab12","issue_id":"23"}}}'
        expect: { type: "event_alert.triggered", subject: "ab12" }
      - headers: { Request-ID: "made-up-145", Sentry-Hook-Resource: "metric_alert", Sentry-Hook-Timestamp: "1767225601" }
        body: '{"action":"critical","data":{"metric_alert":{"id":"23"}}}'
        expect: { subject: "metric_alert/23" }
      - headers: { Request-ID: "made-up-146", Sentry-Hook-Resource: "comment", Sentry-Hook-Timestamp: "1767225601" }
        body: '{"action":"updated","data":{"comment_id":23,"issue_id":23}}'
        expect: { subject: "comment/23" }
