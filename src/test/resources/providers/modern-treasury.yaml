title: Modern Treasury
secret: webhook key
subject: the object, such as the payment order
examples:
  - evidence: accepted by npm package modern-treasury 3.3.0
    secret: made-up-secret-for-modern-treasury
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Webhook-ID: "00000000-0000-4000-8000-000000000001"
      X-Topic: payment_order
      X-Signature: "1f7da1b89aadff2a06a861ddf77c46eadd15ea4db0d9cd77de583344f09ee99b"
    body: '{"event":"completed","data":{"id":"00000000-0000-4000-8000-000000000002","object":"payment_order","amount":2000}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: payment_order.completed
        subject: "00000000-0000-4000-8000-000000000002"
