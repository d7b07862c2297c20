title: LINE
secret: channel secret
subject: the group, room or user; otherwise the bot
compared: the webhook models of line/line-bot-sdk-nodejs
examples:
  - evidence: accepted by npm package @line/bot-sdk 11.0.0
    secret: made-up-secret-for-line
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Line-Signature: H0SeSuYutJOZ6A058dgp5IIc03lCHRAu+votD9/MZsI=
    body: '{"destination":"U2000","events":[{"type":"message","webhookEventId":"01MADEUP1","deliveryContext":{"isRedelivery":false},"timestamp":1767225600000,"mode":"active","source":{"type":"user","userId":"Umadeup"},"message":{"type":"text","id":"1","text":"2000 × Käse"}}]}'
    events:
      - id: "01MADEUP1"
        type: message
        time: "2026-01-01T00:00:00Z"
        subject: Umadeup
        destination: U2000
  - evidence: accepted by npm package @line/bot-sdk 11.0.0
    secret: made-up-secret-for-line
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Line-Signature: "2H1i9VYrxtBEdICHdGzMiOwoOdufM8JRlxbU/ET4YMA="
    body: '{"destination":"U2000","events":[]}'
    events: []
cases:
  - name: an event without a source belongs to the bot
    requests:
      - body: '{"destination":"Ubot","events":[{"type":"botSuspended","webhookEventId":"01CASE1","timestamp":1767225600000,"deliveryContext":{"isRedelivery":false}}]}'
        expect: { type: "botSuspended", subject: "Ubot" }
  - name: events of users and groups, and a redelivery
    requests:
      - body: '{"destination":"Ubot","events":[{"type":"follow","webhookEventId":"01CASE2","timestamp":1767225600000,"deliveryContext":{"isRedelivery":false},"source":{"userId":"U1"}}]}'
        expect: { type: "follow", subject: "U1", time: "2026-01-01T00:00:00Z" }
      - body: '{"destination":"Ubot","events":[{"type":"follow","webhookEventId":"01CASE2","timestamp":1767225600000,"deliveryContext":{"isRedelivery":true},"source":{"userId":"U1"}}]}'
        expect: { outcome: "duplicate" }
      - body: '{"destination":"Ubot","events":[{"type":"unsend","webhookEventId":"01CASE3","timestamp":1767225600000,"deliveryContext":{"isRedelivery":false},"source":{"groupId":"C1","userId":"U1"}}]}'
        expect: { type: "unsend", subject: "C1" }
