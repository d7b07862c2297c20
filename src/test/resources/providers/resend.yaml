title: Resend
secret: "`whsec_…`"
subject: the email and its recipient; otherwise the contact, domain, suppression, draft, thread or inbox
compared: the types of resend/resend-node, and Resend's changelog
examples:
  - evidence: accepted by npm package resend 6.45.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXJlc2VuZA==
    now: 1767225600
    headers:
      Content-Type: application/json
      svix-id: msg_madeup1
      svix-timestamp: "1767225600"
      svix-signature: v1,W954ASX5hR24jtwT/Vyy/uMS1B1OnEi2gZVrc0aNtC0=
    body: '{"type":"email.delivered","created_at":"2026-01-01T00:00:00.000Z","data":{"email_id":"00000000-0000-4000-8000-000000000001","to":["ada@example.com"],"subject":"2000 × Käse"}}'
    events:
      - id: msg_madeup1
        type: email.delivered
        time: "2026-01-01T00:00:00.000Z"
        subject: "00000000-0000-4000-8000-000000000001#ada@example.com"
cases:
  - name: two recipients of a message do not supersede each other
    requests:
      - headers: { webhook-id: msg_529 }
        body: '{"type":"email.delivered","created_at":"2026-01-01T00:00:09Z","data":{"email_id":"m1","to":["ada@example.com"]}}'
        expect: { type: "email.delivered", time: "2026-01-01T00:00:09Z", subject: "m1#ada@example.com" }
      - headers: { webhook-id: msg_530 }
        body: '{"type":"email.bounced","created_at":"2026-01-01T00:00:01Z","data":{"email_id":"m1","to":["bob@example.com"]}}'
        expect: { type: "email.bounced", time: "2026-01-01T00:00:01Z", subject: "m1#bob@example.com" }
      - headers: { webhook-id: msg_531 }
        body: '{"type":"email.delivery_delayed","created_at":"2026-01-01T00:00:01Z","data":{"email_id":"m1","to":["ada@example.com"]}}'
        expect: { type: "email.delivery_delayed", time: "2026-01-01T00:00:01Z", subject: "m1#ada@example.com", outcome: superseded }
  - name: the events of an inbox have subjects
    requests:
      - headers: { webhook-id: msg_532 }
        body: '{"type":"inbox.updated","created_at":"2026-01-01T00:00:09Z","data":{"inbox_id":"i1"}}'
        expect: { type: "inbox.updated", time: "2026-01-01T00:00:09Z", subject: "i1" }
      - headers: { webhook-id: msg_533 }
        body: '{"type":"inbox.thread.assigned","created_at":"2026-01-01T00:00:05Z","data":{"inbox_id":"i1","thread_id":"t1"}}'
        expect: { type: "inbox.thread.assigned", time: "2026-01-01T00:00:05Z", subject: "t1" }
      - headers: { webhook-id: msg_534 }
        body: '{"type":"inbox.draft.updated","created_at":"2026-01-01T00:00:01Z","data":{"inbox_id":"i1","thread_id":"t1","draft_id":"d1"}}'
        expect: { type: "inbox.draft.updated", time: "2026-01-01T00:00:01Z", subject: "d1" }
  - name: contacts and domains have subjects
    requests:
      - headers: { webhook-id: msg_535 }
        body: '{"type":"contact.updated","created_at":"2026-01-01T00:00:01Z","data":{"id":"c1"}}'
        expect: { type: "contact.updated", time: "2026-01-01T00:00:01Z", subject: "c1" }
      - headers: { webhook-id: msg_536 }
        body: '{"type":"domain.created","created_at":"2026-01-01T00:00:01Z","data":{"id":"o1"}}'
        expect: { type: "domain.created", time: "2026-01-01T00:00:01Z", subject: "o1" }
