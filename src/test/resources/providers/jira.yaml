title: Jira
secret: webhook secret
note: Only for webhooks that an administrator registers, not for those of apps.
examples:
  - evidence: example from https://developer.atlassian.com/cloud/jira/platform/webhooks/ (read in a copy)
    secret: It's a Secret to Everybody
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Hub-Signature: sha256=a4771c39fbe90f317c7824e83ddef3caae9cb3d976c214ace1f2937e133263c9
    body: "Hello World!"
  - source: https://developer.atlassian.com/cloud/jira/platform/webhooks/
    secret: made-up-secret-for-jira
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Atlassian-Webhook-Identifier: "1000001"
      X-Hub-Signature: sha256=dcea75e85ad1ca84f9bce7c513cce6c398b0af85724b1eae02758d5721249ab6
    body: '{"timestamp":1767225600000,"webhookEvent":"jira:issue_created","issue":{"id":"10007","key":"SHOP-7","fields":{"summary":"Käse"}}}'
    events:
      - id: "1000001"
        type: jira:issue_created
        time: "2026-01-01T00:00:00Z"
        subject: SHOP-7
