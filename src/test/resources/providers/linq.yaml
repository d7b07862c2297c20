title: Linq
secret: "`whsec_…`"
examples:
  - evidence: accepted by npm package @linqapp/sdk 0.28.2
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWxpbnE=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,x2cxhbJI/LB75ZF1u2Pzcqyw98+2e/sh6yecgNsmc2o=
    body: '{"api_version":"v3","webhook_version":"2026-02-03","event_id":"00000000-0000-4000-8000-000000000001","event_type":"message.received","created_at":"2026-01-01T00:00:00Z","data":{"id":"madeup1","direction":"inbound","parts":[{"type":"text","value":"2000 × Käse"}]}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: message.received
        time: "2026-01-01T00:00:00Z"
        schemaVersion: "2026-02-03"
