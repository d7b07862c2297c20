title: Customer.io
secret: webhook signing key
subject: the message; otherwise the person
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
cases:
  - name: two messages to a person do not supersede each other
    requests:
      - body: '{"event_id":"e540","object_type":"email","metric":"clicked","timestamp":1767225609,"data":{"customer_id":"11","delivery_id":"d1"}}'
        expect: { type: "email.clicked", subject: "d1" }
      - body: '{"event_id":"e541","object_type":"email","metric":"bounced","timestamp":1767225601,"data":{"customer_id":"11","delivery_id":"d2"}}'
        expect: { type: "email.bounced", subject: "d2" }
      - body: '{"event_id":"e542","object_type":"email","metric":"sent","timestamp":1767225601,"data":{"customer_id":"11","delivery_id":"d1"}}'
        expect: { type: "email.sent", subject: "d1", outcome: superseded }
