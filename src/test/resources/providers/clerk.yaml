title: Clerk
secret: "`whsec_…`"
subject: the user, session, organization, membership or other object
compared: the webhook types of clerk/javascript
examples:
  - evidence: accepted by npm package @clerk/backend 3.29.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWNsZXJrMDAwMDAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      svix-id: msg_madeup1
      svix-timestamp: "1767225600"
      svix-signature: v1,xtc9b5hy2dM+AL8CPYVGzV6Ij7GmKOfYl5ollTWh+TY=
    body: '{"data":{"id":"user_madeup1","object":"user","first_name":"Käthe"},"instance_id":"ins_madeup1","object":"event","timestamp":1767225600000,"type":"user.created"}'
    events:
      - id: msg_madeup1
        type: user.created
        time: "2026-01-01T00:00:00Z"
        subject: user_madeup1
cases:
  - name: events without an object id have a subject
    requests:
      - headers: { webhook-id: msg_case116 }
        body: '{"type":"user.merged","timestamp":1767225600000,"data":{"user":{"id":"user_1"},"deleted_user":{"id":"user_2"}}}'
        expect: { type: "user.merged", subject: "user_1", time: "2026-01-01T00:00:00Z" }
      - headers: { webhook-id: msg_case117 }
        body: '{"type":"directoryGroupMembership.created","timestamp":1767225609000,"data":{"group":{"id":"group_1"},"directory_user_id":"member_1"}}'
        expect: { type: "directoryGroupMembership.created", subject: "group_1#member_1", time: "2026-01-01T00:00:09Z" }
      - headers: { webhook-id: msg_case118 }
        body: '{"type":"directoryGroupMembership.created","timestamp":1767225605000,"data":{"group":{"id":"group_1"},"directory_user_id":"member_2"}}'
        expect: { type: "directoryGroupMembership.created", subject: "group_1#member_2", time: "2026-01-01T00:00:05Z" }
  - name: sessions and organizations are their own subjects
    requests:
      - headers: { webhook-id: msg_case119 }
        body: '{"type":"session.ended","timestamp":1767225609000,"data":{"id":"sess_1","user":{"id":"user_3"}}}'
        expect: { type: "session.ended", subject: "sess_1", time: "2026-01-01T00:00:09Z" }
      - headers: { webhook-id: msg_case120 }
        body: '{"type":"session.created","timestamp":1767225600000,"data":{"id":"sess_1","user":{"id":"user_3"}}}'
        expect: { type: "session.created", subject: "sess_1", time: "2026-01-01T00:00:00Z", outcome: superseded }
      - headers: { webhook-id: msg_case121 }
        body: '{"type":"organization.deleted","timestamp":1767225600000,"data":{"id":"org_1","deleted":true}}'
        expect: { type: "organization.deleted", subject: "org_1", time: "2026-01-01T00:00:00Z" }
