title: Tailscale
secret: webhook secret
subject: the node or user; otherwise the tailnet
compared: Tailscale's documentation (read in a copy)
examples:
  - source: https://tailscale.com/docs/features/webhooks
    secret: made-up-secret-for-tailscale
    now: 1767225600
    headers:
      Content-Type: application/json
      Tailscale-Webhook-Signature: t=1767225600,v1=cfb8037ea2767d34c959f2a5843781b2604400e2edb201d2909c1546b954f5d8
    body: '[{"timestamp":"2026-01-01T00:00:00Z","version":1,"type":"nodeCreated","tailnet":"made-up.example","message":"Made up","data":{"nodeID":"nMadeUp1"}},{"timestamp":"2026-01-01T00:00:00Z","version":1,"type":"nodeApproved","tailnet":"made-up.example","message":"Made up","data":{"nodeID":"nMadeUp1"}}]'
    events:
      - id: e38fe3180cf4cdb0b84f1f6977ef51ac1341a64adca9f7a46147a870f757f232
        type: nodeCreated
        time: "2026-01-01T00:00:00Z"
        subject: nMadeUp1
        schemaVersion: "1"
      - id: "9a8eade71eafad7817d028a3fef850d3424b7ab940a03b94b000a33c81bcb09c"
        type: nodeApproved
        time: "2026-01-01T00:00:00Z"
        subject: nMadeUp1
        schemaVersion: "1"
cases:
  - name: events without a node have a subject
    requests:
      - body: '[{"timestamp":"2026-01-01T00:00:00Z","version":1,"type":"userRoleUpdated","tailnet":"made-up.example","data":{"user":"ada@made-up.example"}}]'
        expect: { subject: "ada@made-up.example" }
      - body: '[{"timestamp":"2026-01-01T00:00:00Z","version":1,"type":"policyUpdate","tailnet":"made-up.example","data":{"newPolicy":"{}"}}]'
        expect: { subject: "made-up.example" }
