title: Gr4vy
secret: webhook secret
subject: the object, such as the transaction or buyer
examples:
  - evidence: accepted by npm package @gr4vy/sdk 1.10.18
    secret: made-up-secret-for-gr4vy
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Gr4vy-Webhook-Timestamp: "1767225600"
      X-Gr4vy-Webhook-Signatures: c8a775e85f064318143aba3952ce93a628981f02f390b7299e1e40ecb0ba2cf7
    body: '{"type":"event","id":"00000000-0000-4000-8000-000000000001","name":"buyer.created","created_at":"2026-01-01T00:00:00Z","target":{"type":"buyer","id":"00000000-0000-4000-8000-000000000002","external_identifier":"customer-2000"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: buyer.created
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000002"
