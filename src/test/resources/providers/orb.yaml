title: Orb
secret: signing secret
subject: the invoice or subscription that the event contains; otherwise the event itself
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
        subject: "madeup2"
cases:
  - name: invoices and subscriptions have a subject
    requests:
      - body: '{"id":"event156","type":"invoice.issued","created_at":"2026-01-01T00:03:00Z","invoice":{"id":"i1"}}'
        expect: { type: "invoice.issued", subject: "i1", time: "2026-01-01T00:03:00Z" }
      - body: '{"id":"event157","type":"subscription.fixed_fee_quantity_updated","created_at":"2026-01-01T00:02:00Z","subscription":{"id":"s1"}}'
        expect: { type: "subscription.fixed_fee_quantity_updated", subject: "s1", time: "2026-01-01T00:02:00Z" }
      - body: '{"id":"event158","type":"invoice.issue_failed","created_at":"2026-01-01T00:01:00Z","invoice":{"id":"i1"}}'
        expect: { type: "invoice.issue_failed", subject: "i1", time: "2026-01-01T00:01:00Z", outcome: superseded }
