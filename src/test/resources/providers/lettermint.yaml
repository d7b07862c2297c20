title: Lettermint
secret: "`whsec_…`"
subject: the message, with the recipient if the event has one
compared: Lettermint's reference of events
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
        subject: "madeup1#ada@example.com"
cases:
  - name: two recipients of a message do not supersede each other
    requests:
      - body: '{"id":"e543","event":"message.created","timestamp":"2026-01-01T00:00:00Z","data":{"message_id":"m1","to":["ada@example.com","bob@example.com"]}}'
        expect: { type: "message.created", time: "2026-01-01T00:00:00Z", subject: "m1" }
      - body: '{"id":"e544","event":"message.delivered","timestamp":"2026-01-01T00:00:09Z","data":{"message_id":"m1","recipient":"ada@example.com"}}'
        expect: { type: "message.delivered", time: "2026-01-01T00:00:09Z", subject: "m1#ada@example.com" }
      - body: '{"id":"e545","event":"message.hard_bounced","timestamp":"2026-01-01T00:00:02Z","data":{"message_id":"m1","recipient":"bob@example.com"}}'
        expect: { type: "message.hard_bounced", time: "2026-01-01T00:00:02Z", subject: "m1#bob@example.com" }
      - body: '{"id":"e546","event":"message.sent","timestamp":"2026-01-01T00:00:01Z","data":{"message_id":"m1","recipient":"ada@example.com"}}'
        expect: { type: "message.sent", time: "2026-01-01T00:00:01Z", subject: "m1#ada@example.com", outcome: superseded }
