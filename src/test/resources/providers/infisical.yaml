title: Infisical
secret: secret key
note: For project webhooks of the type General. They have no id, so a retry may count as a new event.
subject: the folder in a project's environment
examples:
  - source: https://infisical.com/docs/documentation/platform/webhooks
    secret: made-up-secret-for-infisical
    now: 1767225600
    headers:
      Content-Type: application/json
      x-infisical-signature: "t=1767225600000;260aa9dc87a8648b4a616c623c3dc1f0f4cd8e7e35e9697a2676cabe05fa3f2c"
    body: '{"event":"secrets.modified","project":{"workspaceId":"00000000-0000-4000-8000-000000000001","environment":"prod","secretPath":"/"},"timestamp":1767225600000}'
    events:
      - id: "89a7f72135831be7f186be78c3a7383446672537a6b5e31479cf566d273b4d31"
        type: secrets.modified
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000001#prod/"
cases:
  - name: two environments have different subjects
    requests:
      - body: '{"event":"secrets.modified","project":{"projectId":"project-1","environment":"dev","secretPath":"/db"},"timestamp":1767225600000}'
        expect: { subject: "project-1#dev/db" }
      - body: '{"event":"secrets.modified","project":{"projectId":"project-1","environment":"prod","secretPath":"/db"},"timestamp":1767225600000}'
        expect: { subject: "project-1#prod/db" }
