title: AssemblyAI
secret: your `webhook_auth_header_value`, with `Authorization` as `webhook_auth_header_name`
note: 'The webhook of a streaming session has the type `session`.'
subject: the transcript or streaming session; none for redacted audio
compared: AssemblyAI/assemblyai-api-spec and the types of AssemblyAI's Node SDK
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
cases:
  - name: a streaming session has a type and a subject
    requests:
      - body: '{"session_id":"madeup1","messages":[{"turn_order":0,"transcript":"Hello","type":"Turn"}]}'
        expect: { type: "session", subject: "madeup1" }
  - name: a transcript's type is its status
    requests:
      - body: '{"transcript_id":"transcript1","status":"error"}'
        expect: { type: "error", subject: "transcript1" }
      - body: '{"transcript_id":"transcript2","status":"completed"}'
        expect: { type: "completed", subject: "transcript2" }
