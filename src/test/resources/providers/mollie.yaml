title: Mollie
secret: signing secret
note: "Next-gen webhooks only: calls to a payment's webhookUrl are not signed."
subject: the entity, such as the payment link or invoice
compared: the event types of Mollie's TypeScript SDK
examples:
  - evidence: accepted by npm package mollie-api-typescript 1.12.28
    secret: made-up-secret-for-mollie
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Mollie-Signature: sha256=ac1a7578cad974e13e83f02550d5cb8d1e3ad4a97ce51179fd39764fe5b757f1
    body: '{"resource":"event","id":"event_madeup1","type":"payment-link.paid","entityId":"pl_madeup2000","createdAt":"2026-01-01T00:00:00Z"}'
    events:
      - id: event_madeup1
        type: payment-link.paid
        time: "2026-01-01T00:00:00Z"
        subject: pl_madeup2000
cases:
  - name: each entity has its own order
    requests:
      - body: '{"id":"event_132","type":"sales-invoice.paid","entityId":"invoice_1","createdAt":"2026-01-01T00:03:00Z"}'
        expect: { type: "sales-invoice.paid", subject: "invoice_1", time: "2026-01-01T00:03:00Z" }
      - body: '{"id":"event_133","type":"payment.paid","entityId":"tr_1","createdAt":"2026-01-01T00:02:00Z"}'
        expect: { type: "payment.paid", subject: "tr_1", time: "2026-01-01T00:02:00Z" }
      - body: '{"id":"event_134","type":"sales-invoice.issued","entityId":"invoice_1","createdAt":"2026-01-01T00:01:00Z"}'
        expect: { type: "sales-invoice.issued", subject: "invoice_1", time: "2026-01-01T00:01:00Z", outcome: superseded }
