title: Orb
secret: signing secret
examples:
  - evidence: accepted by npm package orb-billing 6.11.0
    secret: made-up-secret-for-orb
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Orb-Timestamp: "2026-01-01T00:00:00.000000"
      X-Orb-Signature: v1=59a2325a58057f615b3cf39cde804d9a69050b258dc51494f1e1f25a06ea5085
    body: '{"id":"madeup1","type":"invoice.issued","created_at":"2026-01-01T00:00:00+00:00","invoice":{"id":"madeup2","total":"2000.00"}}'
    events:
      - id: madeup1
        type: invoice.issued
        time: "2026-01-01T00:00:00+00:00"
