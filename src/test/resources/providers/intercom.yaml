title: Intercom
secret: app's client secret
examples:
  - source: https://developers.intercom.com/docs/references/webhooks/webhook-models
    secret: made-up-secret-for-intercom
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hub-Signature: sha1=a90935a9413e4fc68cfd6ab8c196c71a3b1ddc4e
    body: '{"type":"notification_event","id":"notif_00000000-0000-4000-8000-000000000001","topic":"conversation.user.created","app_id":"madeup","created_at":1767225600,"delivery_attempts":1,"data":{"type":"notification_event_data","item":{"type":"conversation","id":"2000"}}}'
    events:
      - id: notif_00000000-0000-4000-8000-000000000001
        type: conversation.user.created
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
