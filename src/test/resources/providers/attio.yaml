title: Attio
secret: signing secret
subject: the record, list entry, note, task, comment, attribute or list
examples:
  - source: https://docs.attio.com/rest-api/guides/webhooks
    secret: made-up-secret-for-attio
    now: 1767225600
    headers:
      Content-Type: application/json
      Idempotency-Key: madeup1
      Attio-Signature: cf5ffe151600b65c0542e8002e8b8fa69cbac5574d460270748173604613ab79
    body: '{"webhook_id":"madeup2000","events":[{"event_type":"record.created","id":{"workspace_id":"w1","object_id":"o1","record_id":"00000000-0000-4000-8000-000000000001"},"actor":{"type":"system","id":null}}]}'
    events:
      - id: madeup1-444a3f779a9db95eb89d5bbc94927e851d550811cd63e9401783bdcf78e2c021
        type: record.created
        subject: "00000000-0000-4000-8000-000000000001"
        hook: madeup2000
cases:
  - name: comments, attributes and lists have subjects
    requests:
      - headers: { Idempotency-Key: k537 }
        body: '{"events":[{"event_type":"comment.created","id":{"workspace_id":"w1","comment_id":"c1"}}]}'
        expect: { type: "comment.created", subject: "c1" }
      - headers: { Idempotency-Key: k538 }
        body: '{"events":[{"event_type":"list-attribute.updated","id":{"workspace_id":"w1","list_id":"l1","attribute_id":"a1"}}]}'
        expect: { type: "list-attribute.updated", subject: "a1" }
      - headers: { Idempotency-Key: k539 }
        body: '{"events":[{"event_type":"list.updated","id":{"workspace_id":"w1","list_id":"l1"}}]}'
        expect: { type: "list.updated", subject: "l1" }
