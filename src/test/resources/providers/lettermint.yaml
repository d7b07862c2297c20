title: Lettermint
secret: "`whsec_…`"
examples:
  - evidence: accepted by npm package lettermint 2.7.0
    secret: whsec_made-up-secret-for-lettermint
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Lettermint-Delivery: "1767225600"
      X-Lettermint-Signature: t=1767225600,v1=ca32934a083c987a2e5fa7c89957431068b6cd0059ea3ef0a303fda80058ecfd
    body: '{"id":"00000000-0000-4000-8000-000000000001","event":"message.delivered","timestamp":"2026-01-01T00:00:00.000Z","data":{"message_id":"madeup1","subject":"2000 × Käse","recipient":"ada@example.com"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: message.delivered
        time: "2026-01-01T00:00:00.000Z"
        subject: madeup1
