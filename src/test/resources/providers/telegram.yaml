title: Telegram
secret: "`secret_token` given to `setWebhook`"
note: 'Configure one producer per bot, because ids are unique only per bot. All events have the type `update`.'
subject: the chat, its member, or the poll; otherwise the update itself
withoutTime: updates other than messages, posts, reactions and changes of members
compared: the Bot API types of grammyjs/types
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
cases:
  - name: an edit has the subject of its message
    requests:
      - body: '{"update_id":11,"edited_message":{"chat":{"id":21},"date":1767225600,"edit_date":1767225605}}'
        expect: { subject: "21", time: "2026-01-01T00:00:05Z" }
      - body: '{"update_id":10,"message":{"chat":{"id":21},"date":1767225600}}'
        expect: { outcome: "superseded" }
  - name: posts, members, buttons and queries have subjects
    requests:
      - body: '{"update_id":12,"channel_post":{"chat":{"id":-22},"date":1767225605}}'
        expect: { type: "update", subject: "-22", time: "2026-01-01T00:00:05Z" }
      - body: '{"update_id":13,"chat_member":{"chat":{"id":-22},"date":1767225600,"new_chat_member":{"user":{"id":8}}}}'
        expect: { subject: "-22#8", time: "2026-01-01T00:00:00Z" }
      - body: '{"update_id":14,"callback_query":{"id":"1","message":{"chat":{"id":23},"date":1767225600}}}'
        expect: { subject: "23", time: "" }
      - body: '{"update_id":15,"inline_query":{"id":"2"}}'
        expect: { subject: "15" }
