title: Zendesk
secret: signing secret
note: 'You write the body of a trigger or automation. Its members `type` (by default `trigger`), `subject` and `time` become the attributes, so put the ticket''s id in `subject`, not its title.'
subject: the ticket, user, article or other resource; for a trigger, the `subject` in your body
withoutTime: triggers and automations, unless your body has `time`
compared: Zendesk's reference of event types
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
cases:
  - name: each resource has its own order
    requests:
      - headers: { X-Zendesk-Webhook-Invocation-Id: "516" }
        body: '{"type":"zen:event-type:article.unpublished","id":"e516","time":"2026-01-01T00:00:09Z","subject":"zen:article:11"}'
        expect: { type: "zen:event-type:article.unpublished", time: "2026-01-01T00:00:09Z", subject: "zen:article:11" }
      - headers: { X-Zendesk-Webhook-Invocation-Id: "517" }
        body: '{"type":"zen:event-type:user.active_changed","id":"e517","time":"2026-01-01T00:00:01Z","subject":"zen:user:11"}'
        expect: { type: "zen:event-type:user.active_changed", time: "2026-01-01T00:00:01Z", subject: "zen:user:11" }
      - headers: { X-Zendesk-Webhook-Invocation-Id: "518" }
        body: '{"type":"zen:event-type:article.published","id":"e518","time":"2026-01-01T00:00:01Z","subject":"zen:article:11"}'
        expect: { type: "zen:event-type:article.published", time: "2026-01-01T00:00:01Z", subject: "zen:article:11", outcome: superseded }
