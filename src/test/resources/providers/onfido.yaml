title: Onfido
secret: webhook token
examples:
  - evidence: accepted by npm package @onfido/api 6.2.0
    secret: made-up-secret-for-onfido
    now: 1767225600
    headers:
      Content-Type: application/json
      X-SHA2-Signature: bb99e55f580e6d90115adb9ea46ac7d72e3800bb9e25920f35921ceee73cbb81
    body: '{"payload":{"resource_type":"check","action":"check.completed","object":{"id":"made-up-check","status":"complete","completed_at_iso8601":"2026-01-01T00:00:00Z"}}}'
    events:
      - id: f27864d4ce2c219a22d775fc1e658c65844176e21f88c782a70950c55949a2d7
        type: check.completed
        time: "2026-01-01T00:00:00Z"
        subject: made-up-check
