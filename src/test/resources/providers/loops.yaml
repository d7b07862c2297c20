title: Loops
secret: "`whsec_…`"
subject: the contact, with the email or mailing list
compared: the documentation of Loops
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
cases:
  - name: an email supersedes neither another email nor an unsubscription
    requests:
      - headers: { webhook-id: msg_547 }
        body: '{"eventName":"email.opened","eventTime":1767225609,"contactIdentity":{"id":"c1"},"email":{"id":"m1"}}'
        expect: { type: "email.opened", time: "2026-01-01T00:00:09Z", subject: "c1#m1" }
      - headers: { webhook-id: msg_548 }
        body: '{"eventName":"email.delivered","eventTime":1767225605,"contactIdentity":{"id":"c1"},"email":{"id":"m2"}}'
        expect: { type: "email.delivered", time: "2026-01-01T00:00:05Z", subject: "c1#m2" }
      - headers: { webhook-id: msg_549 }
        body: '{"eventName":"contact.mailingList.unsubscribed","eventTime":1767225603,"contactIdentity":{"id":"c1"},"mailingList":{"id":"l1"}}'
        expect: { type: "contact.mailingList.unsubscribed", time: "2026-01-01T00:00:03Z", subject: "c1#l1" }
      - headers: { webhook-id: msg_550 }
        body: '{"eventName":"contact.unsubscribed","eventTime":1767225601,"contactIdentity":{"id":"c1"}}'
        expect: { type: "contact.unsubscribed", time: "2026-01-01T00:00:01Z", subject: "c1" }
      - headers: { webhook-id: msg_551 }
        body: '{"eventName":"email.delivered","eventTime":1767225601,"contactIdentity":{"id":"c1"},"email":{"id":"m1"}}'
        expect: { type: "email.delivered", time: "2026-01-01T00:00:01Z", subject: "c1#m1", outcome: superseded }
