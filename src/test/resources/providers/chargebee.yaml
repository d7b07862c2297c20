title: Chargebee
secret: "`user:password` of the webhook's basic authentication"
examples:
  - evidence: accepted by npm package chargebee 3.33.0
    secret: made-up:password
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Basic bWFkZS11cDpwYXNzd29yZA==
    body: '{"id":"ev_madeup1","occurred_at":1767225600,"object":"event","api_version":"v2","event_type":"payment_succeeded","content":{"transaction":{"id":"txn_madeup1","amount":2000}}}'
    events:
      - id: ev_madeup1
        type: payment_succeeded
        time: "2026-01-01T00:00:00Z"
        schemaVersion: v2
