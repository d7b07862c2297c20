title: Discord
secret: application's public key
note: For webhook events, not for interactions.
examples:
  - evidence: accepted by npm package discord-interactions 4.4.0
    secret: c3b3c0f66efbee8667c6bd607fea670d6fe86f7e6a8f7e32fc2889e1fae2bc9c
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Signature-Timestamp: "1767225600"
      X-Signature-Ed25519: c611afa571b2501bbf3e05d39c85278e9c76b71512114e4c17a75bb265c917cc79801dd68ab39e2fd67c1b0c479ba099c4d79ce7b3dd4710a6ccb0d42d117405
    body: '{"version":1,"application_id":"2000","type":1,"event":{"type":"APPLICATION_AUTHORIZED","timestamp":"2026-01-01T00:00:00.000000","data":{"user":{"id":"7"},"scopes":["identify"]}}}'
    events:
      - id: ea9741ee4ff411c95bccdbe18f85316053aa29e11ac8f92c0b25e9509b74eaf6
        type: APPLICATION_AUTHORIZED
        time: "2026-01-01T00:00:00.000000Z"
        schemaVersion: "1"
  - evidence: accepted by npm package discord-interactions 4.4.0
    secret: bf663a3a24bcacc400c01cd814b30e003b51d42f010819cdc0e99f861132aae7
    method: POST
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Signature-Timestamp: "1767225600"
      X-Signature-Ed25519: a1877c6782630dfe00a36447b0204c9f8aaa4efdb6a1f61c1d76f67cf6c7e81aa991a5beff83ddcf73d1c73ff53ee1a0547293d96fd659c8151923f0e9615908
    body: '{"version":1,"application_id":"2000","type":0}'
    answer: ""
