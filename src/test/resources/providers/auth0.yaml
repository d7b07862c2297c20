title: Auth0
secret: stream's authorization token, without `Bearer`
note: Event streams, and log streams with the content format JSON Array.
subject: the user, organization, group, membership or assignment; otherwise the log entry
compared: the event stream types of auth0/node-auth0
examples:
  - source: https://auth0.com/docs/customize/log-streams/custom-log-streams
    secret: made-up-secret-for-auth0
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: made-up-secret-for-auth0
    body: '[{"log_id":"90020260101000000","data":{"date":"2026-01-01T00:00:00.000Z","type":"s","user_id":"auth0|madeup1"}},{"log_id":"90020260101000001","data":{"date":"2026-01-01T00:00:00.000Z","type":"slo","user_id":"auth0|madeup1"}}]'
    events:
      - id: "90020260101000000"
        type: s
        time: "2026-01-01T00:00:00.000Z"
        subject: "auth0|madeup1"
      - id: "90020260101000001"
        type: slo
        time: "2026-01-01T00:00:00.000Z"
        subject: "auth0|madeup1"
  - source: https://auth0.com/docs/customize/events
    secret: made-up-secret-for-auth0
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Bearer made-up-secret-for-auth0
    body: '{"specversion":"1.0","id":"evt_madeup1","source":"urn:auth0:made-up.example","type":"user.created","time":"2026-01-01T00:00:00Z","data":{"object":{"user_id":"auth0|madeup1"}},"a0tenant":"made-up","a0stream":"est_madeup1"}'
    events:
      - id: evt_madeup1
        type: user.created
        time: "2026-01-01T00:00:00Z"
        subject: "auth0|madeup1"
cases:
  - name: each membership and assignment has its own subject
    requests:
      - body: '{"id":"evt_case109","type":"organization.member.added","time":"2026-01-01T00:00:09Z","data":{"object":{"organization":{"id":"org_1"},"user":{"user_id":"auth0|1"}}}}'
        expect: { type: "organization.member.added", subject: "org_1#auth0|1", time: "2026-01-01T00:00:09Z" }
      - body: '{"id":"evt_case110","type":"organization.member.role.assigned","time":"2026-01-01T00:00:08Z","data":{"object":{"organization":{"id":"org_1"},"user":{"user_id":"auth0|1"},"role":{"id":"rol_1"}}}}'
        expect: { type: "organization.member.role.assigned", subject: "org_1#auth0|1#rol_1", time: "2026-01-01T00:00:08Z" }
      - body: '{"id":"evt_case111","type":"organization.connection.added","time":"2026-01-01T00:00:07Z","data":{"object":{"organization":{"id":"org_1"},"connection":{"id":"con_1"}}}}'
        expect: { type: "organization.connection.added", subject: "org_1#con_1", time: "2026-01-01T00:00:07Z" }
      - body: '{"id":"evt_case112","type":"organization.group.role.assigned","time":"2026-01-01T00:00:06Z","data":{"object":{"organization":{"id":"org_1"},"group":{"id":"grp_1"},"role":{"id":"rol_1"}}}}'
        expect: { type: "organization.group.role.assigned", subject: "org_1#grp_1#rol_1", time: "2026-01-01T00:00:06Z" }
      - body: '{"id":"evt_case113","type":"group.member.added","time":"2026-01-01T00:00:05Z","data":{"object":{"group":{"id":"grp_1"},"member":{"id":"auth0|1"}}}}'
        expect: { type: "group.member.added", subject: "grp_1#auth0|1", time: "2026-01-01T00:00:05Z" }
  - name: a log entry without a user has a subject
    requests:
      - body: '[{"log_id":"9001","data":{"date":"2026-01-01T00:00:00Z","type":"seccft"}}]'
        expect: { type: "seccft", subject: "9001" }
  - name: organizations and users are their own subjects
    requests:
      - body: '{"id":"evt_case114","type":"organization.created","time":"2026-01-01T00:00:00Z","data":{"object":{"id":"org_2"}}}'
        expect: { type: "organization.created", subject: "org_2", time: "2026-01-01T00:00:00Z" }
      - body: '{"id":"evt_case115","type":"user.deleted","time":"2026-01-01T00:00:00Z","data":{"object":{"user_id":"auth0|2"}}}'
        expect: { type: "user.deleted", subject: "auth0|2", time: "2026-01-01T00:00:00Z" }
