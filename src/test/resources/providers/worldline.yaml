title: Worldline
secret: secret webhook key
subject: the payment, refund, payout or token
examples:
  - evidence: accepted by npm package onlinepayments-sdk-nodejs 6.2.0
    secret: made-up-secret-for-worldline
    now: 1767225600
    headers:
      Content-Type: application/json
      X-GCS-KeyId: made-up
      X-GCS-Signature: "5gAqif3oQCp26G0BYmyq/2R9z24quZnTtr0ULBT9ybI="
    body: '{"apiVersion":"v1","id":"00000000-0000-4000-8000-000000000001","created":"2026-01-01T01:00:00.000+0100","merchantId":"madeup","type":"payment.captured","payment":{"id":"2000_0","status":"CAPTURED"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: payment.captured
        time: "2026-01-01T01:00:00.000+01:00"
        subject: "2000_0"
        schemaVersion: v1
