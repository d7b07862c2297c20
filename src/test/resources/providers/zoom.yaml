title: Zoom
secret: app's secret token
note: A request stays valid for 90 minutes, because a retry may have the first signature.
subject: the object, such as the meeting, participant, registrant, call or message; otherwise the event itself
withoutTime: most events of chatbots
compared: the event types of zoom/rivet-javascript
examples:
  - evidence: accepted by npm package @zoom/rivet 0.4.0
    secret: made-up-secret-for-zoom
    now: 1767225600
    headers:
      Content-Type: application/json
      x-zm-request-timestamp: "1767225600"
      x-zm-signature: v0=53b5f8ad11f4abe5746554299ae68c16cd166529a4fc2cdd029b05618a8ca861
    body: '{"event":"meeting.started","event_ts":1767225600000,"payload":{"account_id":"madeup","object":{"id":"123456789","topic":"2000 × Käse"}}}'
    events:
      - id: cd51b6270a8ca7c025009bbbabf074714f388d96198899417e5181ccb3446b2f
        type: meeting.started
        time: "2026-01-01T00:00:00Z"
        subject: "123456789"
  - evidence: accepted by npm package @zoom/rivet 0.4.0
    secret: made-up-secret-for-zoom
    method: POST
    now: 1767225600
    headers:
      Content-Type: application/json
      x-zm-request-timestamp: "1767225600"
      x-zm-signature: v0=bbe72f9c013e88569b0810a41a18db1c3399402266678fd036c4e174647b3799
    body: '{"payload":{"plainToken":"madeup2000"},"event_ts":1767225600000,"event":"endpoint.url_validation"}'
    answer: '{"plainToken":"madeup2000","encryptedToken":"8b7603eeb8f14508dfc8684ecb61ad11d58cc2f4d5bd2e278b6277a781515118"}'
cases:
  - name: a recording with new download addresses is a duplicate
    requests:
      - body: '{"event":"recording.completed","event_ts":1767225600123,"download_token":"first","payload":{"account_id":"a1","object":{"id":85000000001,"uuid":"madeup==","recording_files":[{"id":"file-1","download_url":"https://zoom.example/rec/first"}]}}}'
        expect: { type: "recording.completed" }
      - body: '{"event":"recording.completed","event_ts":1767225600123,"download_token":"second","payload":{"account_id":"a1","object":{"id":85000000001,"uuid":"madeup==","recording_files":[{"id":"file-1","download_url":"https://zoom.example/rec/second"}]}}}'
        expect: { outcome: "duplicate" }
  - name: a retry with the first signature is accepted
    requests:
      - age: 310
        body: '{"event":"meeting.ended","event_ts":1767225290000,"payload":{"object":{"id":"85000000002"}}}'
        expect: { type: "meeting.ended" }
  - name: participants and registrants do not supersede each other
    requests:
      - body: '{"event":"meeting.participant_joined","event_ts":1767225605000,"payload":{"object":{"id":"853","participant":{"participant_uuid":"p1"}}}}'
        expect: { type: "meeting.participant_joined", subject: "853#p1" }
      - body: '{"event":"meeting.participant_joined","event_ts":1767225603000,"payload":{"object":{"id":"853","participant":{"participant_uuid":"p2"}}}}'
        expect: { type: "meeting.participant_joined", subject: "853#p2" }
      - body: '{"event":"meeting.registration_created","event_ts":1767225600000,"payload":{"object":{"id":853,"registrant":{"id":"r1"}}}}'
        expect: { type: "meeting.registration_created", subject: "853#r1" }
  - name: events without an object id have subjects
    requests:
      - body: '{"event":"phone.callee_ended","event_ts":1767225600000,"payload":{"object":{"call_id":"call1"}}}'
        expect: { type: "phone.callee_ended", subject: "call1" }
      - body: '{"event":"phone.sms_received","event_ts":1767225600000,"payload":{"object":{"message_id":"sms1","session_id":"s1"}}}'
        expect: { type: "phone.sms_received", subject: "sms1" }
      - body: '{"event":"meeting.summary_completed","event_ts":1767225600000,"payload":{"object":{"meeting_id":854}}}'
        expect: { type: "meeting.summary_completed", subject: "854" }
      - body: '{"event":"app_deauthorized","event_ts":1767225600000,"payload":{"account_id":"a1"}}'
        expect: { type: "app_deauthorized" }
