title: Bitbucket Cloud
secret: webhook secret
examples:
  - source: https://support.atlassian.com/bitbucket-cloud/docs/manage-webhooks/
    secret: made-up-secret-for-bitbucket
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Request-UUID: "00000000-0000-4000-8000-000000000001"
      X-Event-Key: repo:push
      X-Attempt-Number: "1"
      X-Hub-Signature: sha256=3b96db4042403ebc58b5a51d03543a86b32400b67eef0b65910d098edfcbf70f
    body: '{"repository":{"full_name":"made-up/shop"},"push":{"changes":[]}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: repo:push
        subject: made-up/shop
