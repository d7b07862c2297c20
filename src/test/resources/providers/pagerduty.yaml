title: PagerDuty
secret: webhook secret
examples:
  - source: https://developer.pagerduty.com/docs/ZG9jOjExMDI5NTkz-verifying-signatures
    secret: made-up-secret-for-pagerduty
    now: 1767225600
    headers:
      Content-Type: application/json
      X-PagerDuty-Signature: v1=2cd1714227705d7d7344ee5038361b17ef45c1e712c2aadadd4ecc100eabd684,v1=859fbbc4caa8ddbcd53a8f02392a12fdb24cdc759bdff07a55b7c640c976e10d
    body: '{"event":{"id":"MADEUP1","event_type":"incident.triggered","resource_type":"incident","occurred_at":"2026-01-01T00:00:00.000Z","data":{"id":"PMADEUP","type":"incident"}}}'
    events:
      - id: MADEUP1
        type: incident.triggered
        time: "2026-01-01T00:00:00.000Z"
        subject: PMADEUP
