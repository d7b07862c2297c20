title: Twilio
secret: account's auth token
note: Needs `url`, without a varying query. For status callbacks and incoming messages, not for call control. The type is the status, such as `failed` or `call.failed`.
examples:
  - evidence: signed by npm package twilio 6.3.1
    secret: made-up-secret-for-twilio
    url: https://hooks.example/webhooks/twilio
    now: 1767225600
    headers:
      Content-Type: application/x-www-form-urlencoded
      I-Twilio-Idempotency-Token: "00000000-0000-4000-8000-000000000001"
      X-Twilio-Signature: "+X9m8rRVobo3In313whxKz7q50k="
    body: "To=%2B15005550006&ToCity=&MessageSid=SMmadeup1&SmsStatus=received&Body=2000+%C3%97+K%C3%A4se&From=%2B15005550001&AccountSid=ACmadeup&ApiVersion=2010-04-01"
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: received
        subject: SMmadeup1
  - evidence: signed by npm package twilio 6.3.1
    secret: made-up-secret-for-twilio
    url: https://hooks.example/webhooks/twilio
    query: "order=7&to=a%20b"
    now: 1767225600
    headers:
      Content-Type: application/x-www-form-urlencoded
      I-Twilio-Idempotency-Token: "00000000-0000-4000-8000-000000000002"
      X-Twilio-Signature: "6/yyx1dVbDysK5651lKJyiVpdx8="
    body: "CallSid=CAmadeup1&CallStatus=failed&AccountSid=ACmadeup&ApiVersion=2010-04-01"
    events:
      - id: "00000000-0000-4000-8000-000000000002"
        type: call.failed
        subject: CAmadeup1
        query: "order=7&to=a%20b"
