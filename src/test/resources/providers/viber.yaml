title: Viber
secret: bot's authentication token
subject: the user
examples:
  - evidence: accepted by npm package viber-bot 1.0.18
    secret: made-up-secret-for-viber
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Viber-Content-Signature: df21b992ca116f1608894433d9cfc8be8838a78106b68d1a355a3f788854328c
    body: '{"event":"message","timestamp":1767225600000,"message_token":1001,"sender":{"id":"madeup1","name":"Ada"},"message":{"type":"text","text":"2000 × Käse"}}'
    events:
      - id: "52518dfdb913433c9520ec5f27ff9176f53970aefed8fb4046e0dec8f7681a3f"
        type: message
        time: "2026-01-01T00:00:00Z"
        subject: madeup1
