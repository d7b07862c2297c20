title: Metronome
secret: secret key
examples:
  - evidence: accepted by npm package @metronome/sdk 3.10.0
    secret: made-up-secret-for-metronome
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Metronome-Date: Thu, 01 Jan 2026 00:00:00 GMT
      Metronome-Webhook-Signature: eae653a750cc287972113bc0b1c5222931ffe5cfba339841d81ad379cf51cb32
    body: '{"id":"00000000-0000-4000-8000-000000000001","type":"alerts.spend_threshold_reached","properties":{"customer_id":"00000000-0000-4000-8000-000000000002","timestamp":"2026-01-01T00:00:00Z","threshold":2000}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: alerts.spend_threshold_reached
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000002"
