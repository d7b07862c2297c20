title: Twitch
secret: webhook secret
note: "A revoked subscription has the type `revocation.<type>`."
subject: the broadcaster; otherwise the user or subscription
examples:
  - source: https://dev.twitch.tv/docs/eventsub/handling-webhook-events
    secret: made-up-secret-for-twitch
    now: 1767225600
    headers:
      Content-Type: application/json
      Twitch-Eventsub-Message-Id: "00000000-0000-4000-8000-000000000001"
      Twitch-Eventsub-Message-Timestamp: "2026-01-01T00:00:00Z"
      Twitch-Eventsub-Message-Type: notification
      Twitch-Eventsub-Message-Signature: sha256=2e6931e30333b420b8307c068f335e21d4b4614007f66a9d9dc842b41fa2de08
    body: '{"subscription":{"id":"madeup","type":"channel.follow","version":"2"},"event":{"user_id":"7","broadcaster_user_id":"2000","followed_at":"2026-01-01T00:00:00Z"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: channel.follow
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
        schemaVersion: "2"
        messagetype: notification
  - source: https://dev.twitch.tv/docs/eventsub/handling-webhook-events
    secret: made-up-secret-for-twitch
    now: 1767225600
    headers:
      Content-Type: application/json
      Twitch-Eventsub-Message-Id: "00000000-0000-4000-8000-000000000001"
      Twitch-Eventsub-Message-Timestamp: "2026-01-01T00:00:00Z"
      Twitch-Eventsub-Message-Type: revocation
      Twitch-Eventsub-Message-Signature: sha256=2e6931e30333b420b8307c068f335e21d4b4614007f66a9d9dc842b41fa2de08
    body: '{"subscription":{"id":"madeup","type":"channel.follow","version":"2"},"event":{"user_id":"7","broadcaster_user_id":"2000","followed_at":"2026-01-01T00:00:00Z"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: revocation.channel.follow
        time: "2026-01-01T00:00:00Z"
        subject: "2000"
        schemaVersion: "2"
        messagetype: revocation
  - source: https://dev.twitch.tv/docs/eventsub/handling-webhook-events
    secret: made-up-secret-for-twitch
    method: POST
    now: 1767225600
    headers:
      Content-Type: application/json
      Twitch-Eventsub-Message-Id: "00000000-0000-4000-8000-000000000001"
      Twitch-Eventsub-Message-Timestamp: "2026-01-01T00:00:00Z"
      Twitch-Eventsub-Message-Type: webhook_callback_verification
      Twitch-Eventsub-Message-Signature: sha256=c11897ad56ce42ea8d413cddf03e3aa03d8e2c6783482fbbd105854e5beed980
    body: '{"challenge":"madeup2000","subscription":{"id":"madeup","type":"channel.follow","version":"2"}}'
    answer: madeup2000
cases:
  - name: raids and users have subjects
    requests:
      - headers: { Twitch-Eventsub-Message-Id: "m31", Twitch-Eventsub-Message-Type: "notification" }
        body: '{"subscription":{"id":"s31","type":"channel.raid","version":"1"},"event":{"to_broadcaster_user_id":"31"}}'
        expect: { type: "channel.raid", subject: "31" }
      - headers: { Twitch-Eventsub-Message-Id: "m32", Twitch-Eventsub-Message-Type: "notification" }
        body: '{"subscription":{"id":"s32","type":"user.update","version":"1"},"event":{"user_id":"32"}}'
        expect: { type: "user.update", subject: "32" }
