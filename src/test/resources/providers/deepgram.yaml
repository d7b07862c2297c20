title: Deepgram
secret: "`user:password`, as in the callback address"
subject: the request
withoutTime: callbacks without metadata
examples:
  - source: https://developers.deepgram.com/docs/callback
    secret: made-up:made-up-password
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Basic bWFkZS11cDptYWRlLXVwLXBhc3N3b3Jk
    body: '{"metadata":{"request_id":"00000000-0000-4000-8000-000000000001","created":"2026-01-01T00:00:00.000Z","channels":1},"results":{"channels":[{"alternatives":[{"transcript":"made up"}]}]}}'
    events:
      - id: "6f65f323d37d0e959160f8b5cc8a5b3f5383277d4cf4e235265c7198bdb19b24"
        type: callback
        time: "2026-01-01T00:00:00.000Z"
        subject: "00000000-0000-4000-8000-000000000001"
