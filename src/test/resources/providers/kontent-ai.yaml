title: Kontent.ai
secret: webhook secret
note: "Sends no id: the same action on an object with the same last_modified is a duplicate."
subject: the object; for a content item, its published or preview version in one language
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
cases:
  - name: the languages and versions of an item do not supersede each other
    requests:
      - body: '{"notifications":[{"data":{"system":{"id":"i1","language":"en","last_modified":"2026-01-01T00:00:09Z"}},"message":{"object_type":"content_item","action":"metadata_changed","delivery_slot":"preview"}}]}'
        expect: { type: "content_item.metadata_changed", subject: "i1#en/preview" }
      - body: '{"notifications":[{"data":{"system":{"id":"i1","language":"en","last_modified":"2026-01-01T00:00:05Z"}},"message":{"object_type":"content_item","action":"published","delivery_slot":"published"}}]}'
        expect: { type: "content_item.published", subject: "i1#en/published" }
      - body: '{"notifications":[{"data":{"system":{"id":"i1","language":"de","last_modified":"2026-01-01T00:00:02Z"}},"message":{"object_type":"content_item","action":"published","delivery_slot":"published"}}]}'
        expect: { type: "content_item.published", subject: "i1#de/published" }
      - body: '{"notifications":[{"data":{"system":{"id":"i1","language":"en","last_modified":"2026-01-01T00:00:01Z"}},"message":{"object_type":"content_item","action":"created","delivery_slot":"preview"}}]}'
        expect: { type: "content_item.created", subject: "i1#en/preview", outcome: superseded }
