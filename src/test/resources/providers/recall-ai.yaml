title: Recall.ai
secret: workspace's verification secret, `whsec_…`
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
