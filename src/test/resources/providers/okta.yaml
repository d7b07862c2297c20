title: Okta
secret: "secret of the authentication field `Authorization`; `user:password` if it is `Basic …`"
subject: the first target, the group membership, or the app and user of a single sign-on; otherwise the actor
compared: Okta's documentation and the System Log fixtures of elastic/integrations
examples:
  - evidence: example from https://developer.okta.com/docs/guides/event-hook-filtering/
    secret: admin:supersecret
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Basic YWRtaW46c3VwZXJzZWNyZXQ=
    body: '{"eventType":"com.okta.event_hook","eventTypeVersion":"1.0","cloudEventsVersion":"0.1","eventId":"00000000-0000-4000-8000-000000000009","eventTime":"2026-01-01T00:00:00.000Z","data":{"events":[{"uuid":"00000000-0000-4000-8000-000000000001","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup1","type":"User"}]},{"uuid":"00000000-0000-4000-8000-000000000002","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup2","type":"User"}]}]}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup1"
      - id: "00000000-0000-4000-8000-000000000002"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup2"
  - source: https://developer.okta.com/docs/concepts/event-hooks/
    secret: made-up-secret-for-okta
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: made-up-secret-for-okta
    body: '{"eventType":"com.okta.event_hook","eventTypeVersion":"1.0","cloudEventsVersion":"0.1","eventId":"00000000-0000-4000-8000-000000000009","eventTime":"2026-01-01T00:00:00.000Z","data":{"events":[{"uuid":"00000000-0000-4000-8000-000000000001","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup1","type":"User"}]},{"uuid":"00000000-0000-4000-8000-000000000002","published":"2026-01-01T00:00:00.000Z","eventType":"user.lifecycle.deactivate","version":"0","target":[{"id":"00umadeup2","type":"User"}]}]}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup1"
      - id: "00000000-0000-4000-8000-000000000002"
        type: user.lifecycle.deactivate
        time: "2026-01-01T00:00:00.000Z"
        subject: "00umadeup2"
  - source: https://developer.okta.com/docs/concepts/event-hooks/
    secret: made-up-secret-for-okta
    now: 1767225600
    method: GET
    headers:
      Authorization: made-up-secret-for-okta
      X-Okta-Verification-Challenge: made-up-challenge
    body: ""
    answer: '{"verification":"made-up-challenge"}'
cases:
  - name: a sign-in without a target has a subject
    requests:
      - body: '{"data":{"events":[{"uuid":"case101","eventType":"user.session.start","published":"2026-01-01T00:00:00Z","actor":{"id":"00u1"}}]}}'
        expect: { type: "user.session.start", subject: "00u1", time: "2026-01-01T00:00:00Z" }
  - name: two memberships of a user do not supersede each other
    requests:
      - body: '{"data":{"events":[{"uuid":"case102","eventType":"group.user_membership.add","published":"2026-01-01T00:00:09Z","target":[{"id":"00u2","type":"User"},{"id":"00g1","type":"UserGroup"}]}]}}'
        expect: { type: "group.user_membership.add", subject: "00u2#00g1", time: "2026-01-01T00:00:09Z" }
      - body: '{"data":{"events":[{"uuid":"case103","eventType":"group.user_membership.remove","published":"2026-01-01T00:00:05Z","target":[{"id":"00u2","type":"User"},{"id":"00g2","type":"UserGroup"}]}]}}'
        expect: { type: "group.user_membership.remove", subject: "00u2#00g2", time: "2026-01-01T00:00:05Z" }
      - body: '{"data":{"events":[{"uuid":"case104","eventType":"group.user_membership.add","published":"2026-01-01T00:00:01Z","target":[{"id":"00u2","type":"User"},{"id":"00g2","type":"UserGroup"}]}]}}'
        expect: { type: "group.user_membership.add", subject: "00u2#00g2", time: "2026-01-01T00:00:01Z", outcome: superseded }
  - name: two users of an app do not supersede each other
    requests:
      - body: '{"data":{"events":[{"uuid":"case105","eventType":"user.authentication.sso","published":"2026-01-01T00:00:09Z","actor":{"id":"00u3"},"target":[{"id":"0oa1","type":"AppInstance"}]}]}}'
        expect: { type: "user.authentication.sso", subject: "0oa1#00u3", time: "2026-01-01T00:00:09Z" }
      - body: '{"data":{"events":[{"uuid":"case106","eventType":"user.authentication.sso","published":"2026-01-01T00:00:05Z","actor":{"id":"00u4"},"target":[{"id":"0oa1","type":"AppInstance"}]}]}}'
        expect: { type: "user.authentication.sso", subject: "0oa1#00u4", time: "2026-01-01T00:00:05Z" }
  - name: other events are about their first target
    requests:
      - body: '{"data":{"events":[{"uuid":"case107","eventType":"device.user.add","published":"2026-01-01T00:00:00Z","actor":{"id":"00u5"},"target":[{"id":"guo1","type":"UDDevice"}]}]}}'
        expect: { type: "device.user.add", subject: "guo1", time: "2026-01-01T00:00:00Z" }
      - body: '{"data":{"events":[{"uuid":"case108","eventType":"user.authentication.auth_via_mfa","published":"2026-01-01T00:00:00Z","target":[{"id":"00u5","type":"User"},{"id":"pfd1","type":"AuthenticatorEnrollment"}]}]}}'
        expect: { type: "user.authentication.auth_via_mfa", subject: "00u5", time: "2026-01-01T00:00:00Z" }
