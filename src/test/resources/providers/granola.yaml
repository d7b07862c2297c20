title: Granola
secret: "`whsec_…`"
subject: the note
examples:
  - source: https://docs.granola.ai/webhooks
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWdyYW5vbGEwMDAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: "00000000-0000-4000-8000-000000000001"
      webhook-timestamp: "1767225600"
      webhook-signature: v1,DaqVOcsnj8DIubE0Y2I88XiJp8mAPNen9Ad35Lcl/IU=
    body: '{"event_id":"00000000-0000-4000-8000-000000000001","event_type":"note.generated","note_id":"not_madeup1","occurred_at":"2026-01-01T00:00:00Z"}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: note.generated
        time: "2026-01-01T00:00:00Z"
        subject: not_madeup1
