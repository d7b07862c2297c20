title: Chargebee
secret: "`user:password` of the webhook's basic authentication"
note: "Objects of different kinds can have the same id, so give each kind its own listener if you use `LATEST`."
subject: the transaction, subscription, invoice, customer or other main object; otherwise the event itself
compared: the event types of Chargebee's Node.js SDK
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
        subject: "txn_madeup1"
cases:
  - name: a subscription keeps its subject with and without an invoice
    requests:
      - body: '{"id":"ev_122","event_type":"subscription_renewed","occurred_at":1767225720,"content":{"subscription":{"id":"s1"},"customer":{"id":"c1"},"invoice":{"id":"11"}}}'
        expect: { type: "subscription_renewed", subject: "s1", time: "2026-01-01T00:02:00Z" }
      - body: '{"id":"ev_123","event_type":"subscription_created","occurred_at":1767225660,"content":{"subscription":{"id":"s1"},"customer":{"id":"c1"}}}'
        expect: { type: "subscription_created", subject: "s1", time: "2026-01-01T00:01:00Z", outcome: superseded }
  - name: related objects do not supersede each other
    requests:
      - body: '{"id":"ev_124","event_type":"customer_changed","occurred_at":1767225840,"content":{"customer":{"id":"s2"}}}'
        expect: { type: "customer_changed", subject: "customer/s2", time: "2026-01-01T00:04:00Z" }
      - body: '{"id":"ev_125","event_type":"payment_succeeded","occurred_at":1767225780,"content":{"transaction":{"id":"txn_2"},"invoice":{"id":"12"},"subscription":{"id":"s2"},"customer":{"id":"s2"}}}'
        expect: { type: "payment_succeeded", subject: "txn_2", time: "2026-01-01T00:03:00Z" }
      - body: '{"id":"ev_126","event_type":"subscription_changed","occurred_at":1767225720,"content":{"subscription":{"id":"s2"},"customer":{"id":"s2"}}}'
        expect: { type: "subscription_changed", subject: "s2", time: "2026-01-01T00:02:00Z" }
      - body: '{"id":"ev_127","event_type":"invoice_generated","occurred_at":1767225660,"content":{"invoice":{"id":"12"}}}'
        expect: { type: "invoice_generated", subject: "12", time: "2026-01-01T00:01:00Z" }
