title: PagerDuty
secret: webhook secret
subject: the incident or service, or a part of it such as a note or responder
compared: PagerDuty's documentation
examples:
  - source: https://developer.pagerduty.com/docs/ZG9jOjExMDI5NTkz-verifying-signatures
    secret: made-up-secret-for-pagerduty
    now: 1767225600
    headers:
      Content-Type: application/json
      X-PagerDuty-Signature: v1=2cd1714227705d7d7344ee5038361b17ef45c1e712c2aadadd4ecc100eabd684,v1=859fbbc4caa8ddbcd53a8f02392a12fdb24cdc759bdff07a55b7c640c976e10d
    body: '{"event":{"id":"MADEUP1","event_type":"incident.triggered","resource_type":"incident","occurred_at":"2026-01-01T00:00:00.000Z","data":{"id":"PMADEUP","type":"incident"}}}'
    events:
      - id: MADEUP1
        type: incident.triggered
        time: "2026-01-01T00:00:00.000Z"
        subject: PMADEUP
cases:
  - name: responders have subjects of their own
    requests:
      - body: '{"event":{"id":"made-up-147","event_type":"incident.responder.added","occurred_at":"2026-01-01T00:00:05Z","data":{"type":"incident_responder","incident":{"id":"PINC1"},"user":{"id":"PUSER1"}}}}'
        expect: { subject: "PINC1#incident_responder/PUSER1" }
      - body: '{"event":{"id":"made-up-148","event_type":"incident.responder.added","occurred_at":"2026-01-01T00:00:03Z","data":{"type":"incident_responder","incident":{"id":"PINC1"},"user":{"id":"PUSER2"}}}}'
        expect: { subject: "PINC1#incident_responder/PUSER2" }
      - body: '{"event":{"id":"made-up-149","event_type":"incident.acknowledged","occurred_at":"2026-01-01T00:00:01Z","data":{"id":"PINC1","type":"incident"}}}'
        expect: { subject: "PINC1" }
  - name: a note and a service
    requests:
      - body: '{"event":{"id":"made-up-150","event_type":"incident.annotated","occurred_at":"2026-01-01T00:00:01Z","data":{"id":"PNOTE1","type":"incident_note","incident":{"id":"PINC1"}}}}'
        expect: { subject: "PNOTE1" }
      - body: '{"event":{"id":"made-up-151","event_type":"service.updated","occurred_at":"2026-01-01T00:00:01Z","data":{"id":"PSERV1","type":"service"}}}'
        expect: { subject: "PSERV1", time: "2026-01-01T00:00:01Z" }
