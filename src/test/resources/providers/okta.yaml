title: Okta
secret: "secret of the authentication field `Authorization`; `user:password` if it is `Basic …`"
examples:
  - evidence: example from https://developer.okta.com/docs/guides/event-hook-filtering/
    secret: admin:supersecret
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Basic YWRtaW46c3VwZXJzZWNyZXQ=
    body: '{"eventType":"com.okta.event_hook","eventTypeVersion":"1.0","cloudEventsVersion":"0.1","eventId":"00000000-0000-4000-8000-000000000009","eventTime":"2026-01-01T00:00:00.000Z","data":{"events":[{"uuid":"00000000-0000-4000-8000-000000000001","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup1","type":"User"}]},{"uuid":"00000000-0000-4000-8000-000000000002","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup2","type":"User"}]}]}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup1"
      - id: "00000000-0000-4000-8000-000000000002"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup2"
  - source: https://developer.okta.com/docs/concepts/event-hooks/
    secret: made-up-secret-for-okta
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: made-up-secret-for-okta
    body: '{"eventType":"com.okta.event_hook","eventTypeVersion":"1.0","cloudEventsVersion":"0.1","eventId":"00000000-0000-4000-8000-000000000009","eventTime":"2026-01-01T00:00:00.000Z","data":{"events":[{"uuid":"00000000-0000-4000-8000-000000000001","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup1","type":"User"}]},{"uuid":"00000000-0000-4000-8000-000000000002","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup2","type":"User"}]}]}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup1"
      - id: "00000000-0000-4000-8000-000000000002"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup2"
  - source: https://developer.okta.com/docs/concepts/event-hooks/
    secret: made-up-secret-for-okta
    now: 1767225600
    method: GET
    headers:
      Authorization: made-up-secret-for-okta
      X-Okta-Verification-Challenge: made-up-challenge
    body: ""
    answer: '{"verification":"made-up-challenge"}'
