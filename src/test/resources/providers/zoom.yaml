title: Zoom
secret: app's secret token
examples:
  - evidence: accepted by npm package @zoom/rivet 0.4.0
    secret: made-up-secret-for-zoom
    now: 1767225600
    headers:
      Content-Type: application/json
      x-zm-request-timestamp: "1767225600"
      x-zm-signature: v0=53b5f8ad11f4abe5746554299ae68c16cd166529a4fc2cdd029b05618a8ca861
    body: '{"event":"meeting.started","event_ts":1767225600000,"payload":{"account_id":"madeup","object":{"id":"123456789","topic":"2000 × Käse"}}}'
    events:
      - id: cd51b6270a8ca7c025009bbbabf074714f388d96198899417e5181ccb3446b2f
        type: meeting.started
        time: "2026-01-01T00:00:00Z"
        subject: "123456789"
  - evidence: accepted by npm package @zoom/rivet 0.4.0
    secret: made-up-secret-for-zoom
    method: POST
    now: 1767225600
    headers:
      Content-Type: application/json
      x-zm-request-timestamp: "1767225600"
      x-zm-signature: v0=bbe72f9c013e88569b0810a41a18db1c3399402266678fd036c4e174647b3799
    body: '{"payload":{"plainToken":"madeup2000"},"event_ts":1767225600000,"event":"endpoint.url_validation"}'
    answer: '{"plainToken":"madeup2000","encryptedToken":"8b7603eeb8f14508dfc8684ecb61ad11d58cc2f4d5bd2e278b6277a781515118"}'
