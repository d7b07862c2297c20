title: Loops
secret: "`whsec_…`"
examples:
  - source: https://loops.so/docs/webhooks
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWxvb3Bz
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,9sCtkpWzKSunUsW6p5nAFXBn9Pi03/CduI1cQcOVtIQ=
    body: '{"eventName":"contact.unsubscribed","eventTime":1767225600,"webhookSchemaVersion":"1.0.0","contactIdentity":{"id":"madeup2000","email":"ada@example.com","userId":null}}'
    events:
      - id: msg_madeup1
        type: contact.unsubscribed
        time: "2026-01-01T00:00:00Z"
        subject: madeup2000
        schemaVersion: "1.0.0"
