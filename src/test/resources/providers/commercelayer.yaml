title: Commerce Layer
secret: shared secret
subject: the resource, such as the order
compared: the requests in hookdeck/webhook-samples
examples:
  - source: https://docs.commercelayer.io/core/callbacks-security
    secret: made-up-secret-for-commercelayer
    now: 1767225600
    headers:
      Content-Type: application/json
      X-CommerceLayer-Topic: orders.place
      X-CommerceLayer-Signature: lA1+IAk/v3Kh7kR762Z+Dbw6P78IkFsu2jTrH1Uy8hU=
    body: '{"data":{"id":"madeup1","type":"orders","attributes":{"total_amount_cents":2000,"updated_at":"2026-01-01T00:00:00Z"}}}'
    events:
      - id: orders.place:a4891d74dca80ff0f340b2fdcfb96b25ae0bf0454ec8474808693b644c93aa98
        type: orders.place
        time: "2026-01-01T00:00:00Z"
        subject: madeup1
cases:
  - name: each resource has its own order
    requests:
      - headers: { X-CommerceLayer-Topic: "gift_cards.activate" }
        body: '{"data":{"id":"card1","attributes":{"updated_at":"2026-01-01T00:03:00Z"}}}'
        expect: { type: "gift_cards.activate", subject: "card1", time: "2026-01-01T00:03:00Z" }
      - headers: { X-CommerceLayer-Topic: "customers.create" }
        body: '{"data":{"id":"customer1","attributes":{"updated_at":"2026-01-01T00:02:00Z"}}}'
        expect: { type: "customers.create", subject: "customer1", time: "2026-01-01T00:02:00Z" }
      - headers: { X-CommerceLayer-Topic: "gift_cards.purchase" }
        body: '{"data":{"id":"card1","attributes":{"updated_at":"2026-01-01T00:01:00Z"}}}'
        expect: { type: "gift_cards.purchase", subject: "card1", time: "2026-01-01T00:01:00Z", outcome: superseded }
