title: Customer.io
secret: webhook signing key
examples:
  - source: https://docs.customer.io/integrations/data-out/connections/webhooks/
    secret: made-up-secret-for-customerio
    now: 1767225600
    headers:
      Content-Type: application/json
      X-CIO-Timestamp: "1767225600"
      X-CIO-Signature: f00ab3dd4007d415991fbd99f507248dfbbd6b6fe0b82cee580e027b84f59f0a
    body: '{"event_id":"01MADEUP1","object_type":"email","metric":"delivered","timestamp":1767225600,"data":{"customer_id":"7","subject":"2000 × Käse"}}'
    events:
      - id: "01MADEUP1"
        type: email.delivered
        time: "2026-01-01T00:00:00Z"
        subject: "7"
