title: Recall.ai
secret: workspace's verification secret, `whsec_…`
subject: the transcript or other media object, recording, bot or calendar
withoutTime: events that report no status, such as those of calendars
compared: Recall.ai's documentation
examples:
  - source: https://docs.recall.ai/docs/authenticating-requests-from-recallai
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLXJlY2FsbC1haTAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,XqqUh/kjz5l9ciA+v0HU1KvjU4Kc+3KuNxPOxef7Urs=
    body: '{"event":"bot.done","data":{"data":{"code":"done","sub_code":null,"updated_at":"2026-01-01T00:00:00.000Z"},"bot":{"id":"00000000-0000-4000-8000-000000000001","metadata":{}}}}'
    events:
      - id: msg_madeup1
        type: bot.done
        time: "2026-01-01T00:00:00.000Z"
        subject: "00000000-0000-4000-8000-000000000001"
cases:
  - name: a bot does not supersede its recording or transcript
    requests:
      - headers: { webhook-id: "msg_case1" }
        body: '{"event":"bot.done","data":{"data":{"updated_at":"2026-01-01T00:00:05Z"},"bot":{"id":"b1"}}}'
        expect: { type: "bot.done", subject: "b1" }
      - headers: { webhook-id: "msg_case2" }
        body: '{"event":"recording.done","data":{"data":{"updated_at":"2026-01-01T00:00:00Z"},"recording":{"id":"r1"},"bot":{"id":"b1"}}}'
        expect: { type: "recording.done", subject: "r1" }
      - headers: { webhook-id: "msg_case3" }
        body: '{"event":"transcript.done","data":{"data":{"updated_at":"2026-01-01T00:00:00Z"},"transcript":{"id":"t1"},"recording":{"id":"r1"},"bot":{"id":"b1"}}}'
        expect: { type: "transcript.done", subject: "t1" }
  - name: calendars and the older form of a status have subjects
    requests:
      - headers: { webhook-id: "msg_case4" }
        body: '{"event":"calendar.update","data":{"calendar_id":"c1"}}'
        expect: { type: "calendar.update", subject: "c1", time: "" }
      - headers: { webhook-id: "msg_case5" }
        body: '{"event":"bot.status_change","data":{"bot_id":"b2","status":{"code":"done","created_at":"2026-01-01T00:00:00Z"}}}'
        expect: { type: "bot.status_change", subject: "b2", time: "2026-01-01T00:00:00Z" }
