title: Cal.com
secret: webhook secret
examples:
  - source: https://cal.com/docs/developing/guides/automation/webhooks
    secret: made-up-secret-for-cal-com
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Cal-Signature-256: a8ffa14601b814736535122792da5a050887612bd0c304555f197c6b0719b19d
    body: '{"triggerEvent":"BOOKING_CREATED","createdAt":"2026-01-01T00:00:00.000Z","payload":{"uid":"madeup1","title":"2000 × Käse","status":"ACCEPTED"}}'
    events:
      - id: "4faa1e7b40d48b1cdbf76b88a049cee886143f5722a3262c2640598f90e40aa6"
        type: BOOKING_CREATED
        time: "2026-01-01T00:00:00.000Z"
        subject: madeup1
