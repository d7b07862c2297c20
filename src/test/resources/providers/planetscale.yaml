title: PlanetScale
secret: webhook secret
subject: the resource, such as a branch
examples:
  - source: https://planetscale.com/docs/api/webhooks
    secret: made-up-secret-for-planetscale
    now: 1767225600
    headers:
      Content-Type: application/json
      X-PlanetScale-Signature: "58831726a6fcafc53f2aec93247ff3e561b7b13f4f7ee884201ace1be8265180"
    body: '{"timestamp":1767225600,"event":"branch.ready","organization":"made-up","database":"shop","resource":{"id":"madeup1","type":"Branch","name":"dev"}}'
    events:
      - id: "522927c0d346c170d88f1d6593841ca0cc14e2b9bdeee7843897cc4ce3c4c916"
        type: branch.ready
        time: "2026-01-01T00:00:00Z"
        subject: madeup1
