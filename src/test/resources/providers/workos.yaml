title: WorkOS
secret: webhook secret
subject: the user, membership, role or other object; for sign-ins and Vault, the event itself
compared: the event types of workos/workos-node
examples:
  - evidence: accepted by npm package @workos-inc/node 8.13.0
    secret: made-up-secret-for-workos
    now: 1767225600
    headers:
      Content-Type: application/json
      WorkOS-Signature: t=1767225600000, v1=ce83cf5433b91ce2e197bb61377a5fcd5d662978fd4bd0386b705052a929b192
    body: '{"id":"event_madeup1","event":"user.created","data":{"object":"user","id":"user_madeup1","first_name":"Käthe"},"created_at":"2026-01-01T00:00:00.000Z"}'
    events:
      - id: event_madeup1
        type: user.created
        time: "2026-01-01T00:00:00.000Z"
        subject: user_madeup1
cases:
  - name: events without an object id have a subject
    requests:
      - body: '{"id":"evt_case135","event":"dsync.group.user_added","created_at":"2026-01-01T00:00:09Z","data":{"group":{"id":"group_1"},"user":{"id":"user_1"}}}'
        expect: { type: "dsync.group.user_added", subject: "group_1#user_1", time: "2026-01-01T00:00:09Z" }
      - body: '{"id":"evt_case136","event":"dsync.group.user_removed","created_at":"2026-01-01T00:00:05Z","data":{"group":{"id":"group_1"},"user":{"id":"user_2"}}}'
        expect: { type: "dsync.group.user_removed", subject: "group_1#user_2", time: "2026-01-01T00:00:05Z" }
      - body: '{"id":"evt_case137","event":"role.updated","created_at":"2026-01-01T00:00:09Z","data":{"object":"role","slug":"editor"}}'
        expect: { type: "role.updated", subject: "editor", time: "2026-01-01T00:00:09Z" }
      - body: '{"id":"evt_case138","event":"organization_role.updated","created_at":"2026-01-01T00:00:05Z","data":{"object":"organization_role","organization_id":"org_1","slug":"org-editor"}}'
        expect: { type: "organization_role.updated", subject: "org_1#org-editor", time: "2026-01-01T00:00:05Z" }
      - body: '{"id":"evt_case139","event":"organization_domain.verification_failed","created_at":"2026-01-01T00:00:00Z","data":{"organization_domain":{"id":"domain_1"}}}'
        expect: { type: "organization_domain.verification_failed", subject: "domain_1", time: "2026-01-01T00:00:00Z" }
      - body: '{"id":"event_1","event":"authentication.password_succeeded","created_at":"2026-01-01T00:00:00Z","data":{"user_id":"user_1"}}'
        expect: { subject: "event_1" }
  - name: sessions and permissions are their own subjects
    requests:
      - body: '{"id":"evt_case140","event":"session.revoked","created_at":"2026-01-01T00:00:00Z","data":{"id":"session_1","user_id":"user_3"}}'
        expect: { type: "session.revoked", subject: "session_1", time: "2026-01-01T00:00:00Z" }
      - body: '{"id":"evt_case141","event":"permission.created","created_at":"2026-01-01T00:00:00Z","data":{"id":"perm_1","slug":"read"}}'
        expect: { type: "permission.created", subject: "perm_1", time: "2026-01-01T00:00:00Z" }
