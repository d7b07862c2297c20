title: Telegram
secret: "`secret_token` given to `setWebhook`"
note: Configure one producer per bot, because ids are unique only per bot.
examples:
  - source: https://core.telegram.org/bots/api#setwebhook
    secret: made-up-secret-for-telegram
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Telegram-Bot-Api-Secret-Token: made-up-secret-for-telegram
    body: '{"update_id":1001,"message":{"message_id":1,"date":1767225600,"chat":{"id":7,"type":"private"},"text":"2000 × Käse"}}'
    events:
      - id: "1001"
        type: update
        time: "2026-01-01T00:00:00Z"
        subject: "7"
