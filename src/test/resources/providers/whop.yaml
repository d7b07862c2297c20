title: Whop
secret: secret, `ws_…`
note: "Webhooks of API version v1; the older v2 and v5 are signed differently."
subject: the object, such as the payment or membership
examples:
  - evidence: accepted by npm package @whop/sdk 0.0.42
    secret: ws_made-up
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,u59diMxXYObnSBjqLYnrTDKTP9DCnzjWPMfx+lfyceE=
    body: '{"id":"msg_madeup1","api_version":"v1","type":"payment.succeeded","timestamp":"2026-01-01T00:00:00Z","data":{"id":"pay_madeup1","total":2000}}'
    events:
      - id: msg_madeup1
        type: payment.succeeded
        time: "2026-01-01T00:00:00Z"
        subject: pay_madeup1
        schemaVersion: v1
