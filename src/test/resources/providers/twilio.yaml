title: Twilio
secret: account's auth token
note: 'Needs `url`, without a varying query. For status callbacks and incoming messages, not for call control. The type is the status or event, such as `failed`, `call.failed`, `recording.completed`, `transcription.completed` or `participant-join`.'
subject: the message, call, conference, participant, room or conversation; otherwise the account
compared: captured callbacks in public repositories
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
cases:
  - name: the status of a WhatsApp message is in lower case
    requests:
      - headers: { Content-Type: "application/x-www-form-urlencoded", I-Twilio-Idempotency-Token: "00000000-0000-4000-8000-000000000001" }
        body: 'MessageStatus=sent&SmsStatus=sent&MessageSid=SMmadeup1&To=whatsapp%3A%2B15005550001&AccountSid=ACmadeup'
        expect: { subject: "SMmadeup1", type: "sent" }
      - headers: { Content-Type: "application/x-www-form-urlencoded", I-Twilio-Idempotency-Token: "00000000-0000-4000-8000-000000000002" }
        body: 'EventType=DELIVERED&MessageStatus=delivered&SmsStatus=delivered&MessageSid=SMmadeup1&To=whatsapp%3A%2B15005550001&AccountSid=ACmadeup'
        expect: { subject: "SMmadeup1", type: "delivered" }
      - headers: { Content-Type: "application/x-www-form-urlencoded", I-Twilio-Idempotency-Token: "00000000-0000-4000-8000-000000000003" }
        body: 'EventType=READ&MessageStatus=read&SmsStatus=read&MessageSid=SMmadeup1&To=whatsapp%3A%2B15005550001&AccountSid=ACmadeup'
        expect: { subject: "SMmadeup1", type: "read" }
  - name: a call, its recording and its transcription have different types
    requests:
      - headers: { Content-Type: "application/x-www-form-urlencoded" }
        body: 'CallSid=CA2&CallStatus=completed'
        expect: { type: "call.completed", subject: "CA2" }
      - headers: { Content-Type: "application/x-www-form-urlencoded" }
        body: 'CallSid=CA2&RecordingSid=RE1&RecordingStatus=completed'
        expect: { type: "recording.completed", subject: "CA2" }
      - headers: { Content-Type: "application/x-www-form-urlencoded" }
        body: 'CallSid=CA2&CallStatus=completed&TranscriptionStatus=completed'
        expect: { type: "transcription.completed", subject: "CA2" }
  - name: conferences, rooms and conversations have types and subjects
    requests:
      - headers: { Content-Type: "application/x-www-form-urlencoded" }
        body: 'ConferenceSid=CF1&StatusCallbackEvent=conference-end'
        expect: { type: "conference-end", subject: "CF1" }
      - headers: { Content-Type: "application/x-www-form-urlencoded" }
        body: 'RoomSid=RM1&ParticipantSid=PA1&StatusCallbackEvent=participant-connected'
        expect: { type: "participant-connected", subject: "PA1" }
      - headers: { Content-Type: "application/x-www-form-urlencoded" }
        body: 'ConversationSid=CH1&EventType=onConversationAdded'
        expect: { type: "onConversationAdded", subject: "CH1" }
