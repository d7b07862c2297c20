title: Cal.com
secret: webhook secret
subject: the booking or out-of-office entry; none for forms and credentials
compared: the source and documentation of calcom/cal.com
examples:
  - source: https://cal.com/docs/developing/guides/automation/webhooks
    secret: made-up-secret-for-cal-com
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Cal-Signature-256: a8ffa14601b814736535122792da5a050887612bd0c304555f197c6b0719b19d
    body: '{"triggerEvent":"BOOKING_CREATED","createdAt":"2026-01-01T00:00:00.000Z","payload":{"uid":"madeup1","title":"2000 × Käse","status":"ACCEPTED"}}'
    events:
      - id: "4faa1e7b40d48b1cdbf76b88a049cee886143f5722a3262c2640598f90e40aa6"
        type: BOOKING_CREATED
        time: "2026-01-01T00:00:00.000Z"
        subject: madeup1
cases:
  - name: the end of a meeting is later than its booking
    requests:
      - body: '{"triggerEvent":"BOOKING_CREATED","createdAt":"2026-01-01T00:00:02.000Z","payload":{"uid":"madeup1"}}'
        expect: { time: "2026-01-01T00:00:02.000Z" }
      - body: '{"triggerEvent":"MEETING_ENDED","uid":"madeup1","createdAt":"2026-01-01T00:00:00.000Z","startTime":"2026-01-05T10:00:00.000Z","endTime":"2026-01-05T10:30:00.000Z"}'
        expect: { time: "2026-01-05T10:30:00.000Z" }
  - name: no-shows and out-of-office entries have a subject
    requests:
      - body: '{"triggerEvent":"BOOKING_NO_SHOW_UPDATED","createdAt":"2026-01-01T00:00:00Z","payload":{"bookingUid":"booking2"}}'
        expect: { type: "BOOKING_NO_SHOW_UPDATED", subject: "booking2", time: "2026-01-01T00:00:00Z" }
      - body: '{"triggerEvent":"OOO_CREATED","createdAt":"2026-01-01T00:00:00Z","payload":{"oooEntry":{"id":1,"uuid":"absence1"}}}'
        expect: { type: "OOO_CREATED", subject: "absence1", time: "2026-01-01T00:00:00Z" }
  - name: a recording follows the start of its meeting
    requests:
      - body: '{"triggerEvent":"MEETING_STARTED","uid":"booking3","createdAt":"2026-01-01T00:00:00Z","startTime":"2026-01-01T00:00:10Z","endTime":"2026-01-01T00:00:40Z"}'
        expect: { subject: "booking3", time: "2026-01-01T00:00:10Z" }
      - body: '{"triggerEvent":"RECORDING_READY","createdAt":"2026-01-01T00:00:50Z","payload":{"uid":"booking3"}}'
        expect: { type: "RECORDING_READY", subject: "booking3", time: "2026-01-01T00:00:50Z" }
