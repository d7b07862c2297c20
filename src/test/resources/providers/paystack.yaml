title: Paystack
secret: account's secret key, `sk_…`
subject: the object, such as the transaction, subscription or invoice; a refund's transaction; otherwise the customer or the event type
compared: the events in PaystackOSS/doc-code-snippets
examples:
  - evidence: accepted by Paystack's PHP package pstk/paystack-magento2-module 3.0.11
    secret: made-up-secret-for-paystack
    now: 1767225600
    headers:
      Content-Type: application/json
      x-paystack-signature: d5afbd33b3a1884c8522890ff1ff3becfe68db678a54a98c6a890e5f6ebc00c60067a11713218132ea61beb74b9b43d99c97291ffaa899003b00dc93e264b339
    body: '{"event":"charge.success","data":{"id":1001,"reference":"order-1","amount":2000,"currency":"NGN","paid_at":"2026-01-01T00:00:00Z"}}'
    events:
      - id: "24694067707af78581e3938315fba5495b7a1a62d32efddf82787c4b8450b46c"
        type: charge.success
        subject: order-1
cases:
  - name: events without a reference have a subject
    requests:
      - body: '{"event":"subscription.create","data":{"subscription_code":"SUB_1"}}'
        expect: { type: "subscription.create", subject: "SUB_1", time: "" }
      - body: '{"event":"subscription.not_renew","data":{"id":7,"subscription_code":"SUB_1"}}'
        expect: { type: "subscription.not_renew", subject: "SUB_1", time: "" }
      - body: '{"event":"invoice.update","data":{"invoice_code":"INV_1"}}'
        expect: { type: "invoice.update", subject: "INV_1", time: "" }
      - body: '{"event":"charge.dispute.create","data":{"id":8,"transaction_reference":null}}'
        expect: { type: "charge.dispute.create", subject: "8", time: "" }
      - body: '{"event":"customeridentification.success","data":{"customer_code":"CUS_1"}}'
        expect: { type: "customeridentification.success", subject: "CUS_1", time: "" }
  - name: a refund keeps its subject
    requests:
      - body: '{"event":"refund.pending","data":{"transaction_reference":"order-2","refund_reference":null}}'
        expect: { type: "refund.pending", subject: "order-2", time: "" }
      - body: '{"event":"refund.processed","data":{"transaction_reference":"order-2","refund_reference":"9"}}'
        expect: { type: "refund.processed", subject: "order-2", time: "" }
  - name: an authorization keeps its subject
    requests:
      - body: '{"event":"direct_debit.authorization.created","data":{"authorization_code":"AUTH_1","customer":{"code":"CUS_9"}}}'
        expect: { type: "direct_debit.authorization.created", subject: "CUS_9", time: "" }
      - body: '{"event":"direct_debit.authorization.active","data":{"authorization_code":"AUTH_1","customer":{"code":"CUS_9"},"reference":"debit-1"}}'
        expect: { type: "direct_debit.authorization.active", subject: "CUS_9", time: "" }
