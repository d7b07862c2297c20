title: AssemblyAI
secret: your `webhook_auth_header_value`, with `Authorization` as `webhook_auth_header_name`
examples:
  - source: https://www.assemblyai.com/docs/concepts/webhooks
    secret: made-up-secret-for-assemblyai
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: made-up-secret-for-assemblyai
    body: '{"transcript_id":"00000000-0000-4000-8000-000000000001","status":"completed"}'
    events:
      - id: "6137165436476bd150fcda340ddb96d64d34521f0c946dff9b54b151946aa379"
        type: completed
        subject: "00000000-0000-4000-8000-000000000001"
