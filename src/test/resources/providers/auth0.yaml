title: Auth0
secret: stream's authorization token, without `Bearer`
note: Event streams, and log streams with the content format JSON Array.
examples:
  - source: https://auth0.com/docs/customize/log-streams/custom-log-streams
    secret: made-up-secret-for-auth0
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: made-up-secret-for-auth0
    body: '[{"log_id":"90020260101000000","data":{"date":"2026-01-01T00:00:00.000Z","type":"s","user_id":"auth0|madeup1"}},{"log_id":"90020260101000001","data":{"date":"2026-01-01T00:00:00.000Z","type":"slo","user_id":"auth0|madeup1"}}]'
    events:
      - id: "90020260101000000"
        type: s
        time: "2026-01-01T00:00:00.000Z"
        subject: "auth0|madeup1"
      - id: "90020260101000001"
        type: slo
        time: "2026-01-01T00:00:00.000Z"
        subject: "auth0|madeup1"
  - source: https://auth0.com/docs/customize/events
    secret: made-up-secret-for-auth0
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Bearer made-up-secret-for-auth0
    body: '{"specversion":"1.0","id":"evt_madeup1","source":"urn:auth0:made-up.example","type":"user.created","time":"2026-01-01T00:00:00Z","data":{"object":{"user_id":"auth0|madeup1"}},"a0tenant":"made-up","a0stream":"est_madeup1"}'
    events:
      - id: evt_madeup1
        type: user.created
        time: "2026-01-01T00:00:00Z"
        subject: "auth0|madeup1"
