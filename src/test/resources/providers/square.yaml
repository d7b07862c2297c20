title: Square
secret: "signature key; needs `url`"
subject: the object, such as the payment, order or booking; not stable for inventory counts and the catalog
compared: the schemas and examples of square/connect-api-specification
examples:
  - evidence: accepted by npm package square 46.0.0
    secret: made-up-secret-for-square
    url: https://hooks.example/webhooks/square
    now: 1767225600
    headers:
      Content-Type: application/json
      square-version: "2026-07-15"
      x-square-hmacsha256-signature: dHL1kML7Wa6zGpr259u/GLCyK8W9ranIhX1+wF0yvAM=
    body: '{"merchant_id":"MADEUP","type":"payment.updated","event_id":"00000000-0000-4000-8000-000000000001","created_at":"2026-01-01T00:00:00Z","data":{"type":"payment","id":"madeup1","object":{"payment":{"id":"madeup1","amount_money":{"amount":2000}}}}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: payment.updated
        time: "2026-01-01T00:00:00Z"
        subject: madeup1
        schemaVersion: "2026-07-15"
cases:
  - name: all versions of a booking have one subject
    requests:
      - body: '{"type":"booking.updated","event_id":"made-up-1","created_at":"2026-01-01T00:01:00Z","data":{"id":"madeup1:1","object":{"booking":{"id":"madeup1"}}}}'
        expect: { subject: "madeup1" }
      - body: '{"type":"booking.created","event_id":"made-up-0","created_at":"2026-01-01T00:00:00Z","data":{"id":"madeup1:0","object":{"booking":{"id":"madeup1"}}}}'
        expect: { subject: "madeup1", outcome: superseded }
  - name: all versions of a vendor have one subject
    requests:
      - body: '{"type":"vendor.updated","event_id":"made-up-3","created_at":"2026-01-01T00:01:00Z","data":{"id":"change-2","object":{"vendor":{"id":"VENDOR1"}}}}'
        expect: { subject: "VENDOR1" }
      - body: '{"type":"vendor.created","event_id":"made-up-2","created_at":"2026-01-01T00:00:00Z","data":{"id":"change-1","object":{"vendor":{"id":"VENDOR1"}}}}'
        expect: { outcome: superseded }
  - name: an event without an object id belongs to the merchant
    requests:
      - body: '{"merchant_id":"M1","type":"catalog.version.updated","event_id":"made-up-4","created_at":"2026-01-01T00:00:00Z","data":{"type":"catalog"}}'
        expect: { subject: "M1" }
  - name: refunds and invoices are their own subjects
    requests:
      - body: '{"type":"refund.updated","event_id":"made-up-5","created_at":"2026-01-01T00:01:00Z","data":{"id":"refund1","object":{"refund":{"id":"refund1"}}}}'
        expect: { subject: "refund1", time: "2026-01-01T00:01:00Z" }
      - body: '{"type":"invoice.published","event_id":"made-up-6","created_at":"2026-01-01T00:00:00Z","data":{"id":"inv:1","object":{"invoice":{"id":"inv:1"}}}}'
        expect: { type: "invoice.published", subject: "inv:1" }
