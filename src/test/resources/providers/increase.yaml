title: Increase
secret: event subscription's shared secret
subject: the associated object
examples:
  - evidence: accepted by npm package increase 0.583.0
    secret: made-up-secret-for-increase
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: event_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,+pRRzAiy9g/QXL8DgKPLaL90ztwOepwIGvDwbD8VoZY=
    body: '{"id":"event_madeup1","type":"event","category":"transaction.created","associated_object_type":"transaction","associated_object_id":"transaction_madeup2000","created_at":"2026-01-01T00:00:00Z"}'
    events:
      - id: event_madeup1
        type: transaction.created
        time: "2026-01-01T00:00:00Z"
        subject: transaction_madeup2000
