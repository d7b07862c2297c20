title: Vapi
secret: token of a Bearer credential, or of the header `X-Vapi-Secret`
note: Not for messages that need an answer, such as tool-calls and assistant-request.
subject: the call
examples:
  - source: https://docs.vapi.ai/server-url/server-authentication
    secret: made-up-secret-for-vapi
    now: 1767225600
    headers:
      Content-Type: application/json
      Authorization: Bearer made-up-secret-for-vapi
    body: '{"message":{"type":"status-update","status":"ended","timestamp":1767225600000,"call":{"id":"00000000-0000-4000-8000-000000000001"}}}'
    events:
      - id: "3b69da71f4bd7bb644329856beaad8068f9d5bc70e2e19bad33f575311e010b7"
        type: status-update
        time: "2026-01-01T00:00:00Z"
        subject: "00000000-0000-4000-8000-000000000001"
