title: WorkOS
secret: webhook secret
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
