title: Kontent.ai
secret: webhook secret
note: "Sends no id: the same action on an object with the same last_modified is a duplicate."
examples:
  - evidence: signed by npm package @kontent-ai/webhook-helper 3.0.3
    secret: made-up-secret-for-kontent-ai
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Kontent-ai-Signature: izQq5uLDryWlqlUR4M6oMTrZQM4P0W369lPFxru20o8=
    body: '{"notifications":[{"data":{"system":{"id":"00000000-0000-4000-8000-000000000001","name":"Made up","codename":"made_up","last_modified":"2026-01-01T00:00:00Z"}},"message":{"environment_id":"00000000-0000-4000-8000-000000000002","object_type":"asset","action":"created","delivery_slot":"published"}}]}'
    events:
      - id: bf88d75635a7425a583795146906e86475aa14efd3f6baa29b059be0fe3dbcd2
        type: asset.created
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000001"
