title: CircleCI
secret: secret token
subject: the job or workflow
examples:
  - evidence: example from https://circleci.com/docs/guides/integration/outbound-webhooks/
    secret: secret
    now: 1767225600
    headers:
      Content-Type: application/json
      circleci-signature: v1=734cc62f32841568f45715aeb9f4d7891324e6d948e4c6c60c0621cdac48623a
    body: hello world
  - source: https://circleci.com/docs/guides/integration/outbound-webhooks/
    secret: made-up-secret-for-circleci
    now: 1767225600
    headers:
      Content-Type: application/json
      circleci-signature: v1=20e11ee22f22a145d4fe04d4d19bcd1b1569a0f71911c26e5c1ff4b42bca01bf
    body: '{"id":"00000000-0000-4000-8000-000000000001","type":"workflow-completed","happened_at":"2026-01-01T00:00:00.000Z","workflow":{"id":"00000000-0000-4000-8000-000000000002","name":"build","status":"success"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: workflow-completed
        time: "2026-01-01T00:00:00.000Z"
        subject: "00000000-0000-4000-8000-000000000002"
