title: Jira
secret: webhook secret
note: 'Only for webhooks that an administrator registers, not for those of apps. An issue that moves to another project gets a new key, and so a new subject.'
subject: the issue's key, or the comment, worklog, link, attachment, sprint, board, version or project; otherwise none
compared: the fixtures of zulip/zulip and mobitel-ltd/jira-to-matrix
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
cases:
  - name: a comment supersedes neither another comment nor its issue
    requests:
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-132" }
        body: '{"timestamp":1767225605000,"webhookEvent":"comment_created","issue":{"key":"SHOP-8"},"comment":{"id":"12"}}'
        expect: { subject: "comment/12" }
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-133" }
        body: '{"timestamp":1767225603000,"webhookEvent":"comment_created","issue":{"key":"SHOP-8"},"comment":{"id":"11"}}'
        expect: { subject: "comment/11" }
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-134" }
        body: '{"timestamp":1767225603000,"webhookEvent":"jira:issue_updated","issue":{"key":"SHOP-8"},"comment":{"id":"11"}}'
        expect: { subject: "SHOP-8", time: "2026-01-01T00:00:03Z" }
  - name: events without an issue have a subject
    requests:
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-135" }
        body: '{"timestamp":1767225609000,"webhookEvent":"worklog_created","worklog":{"id":7}}'
        expect: { subject: "worklog/7" }
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-136" }
        body: '{"timestamp":1767225608000,"webhookEvent":"issuelink_created","issueLink":{"id":7}}'
        expect: { subject: "issueLink/7" }
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-137" }
        body: '{"timestamp":1767225607000,"webhookEvent":"sprint_started","sprint":{"id":7}}'
        expect: { subject: "sprint/7" }
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-138" }
        body: '{"timestamp":1767225606000,"webhookEvent":"jira:version_released","version":{"id":7}}'
        expect: { subject: "version/7" }
      - headers: { X-Atlassian-Webhook-Identifier: "made-up-139" }
        body: '{"timestamp":1767225605000,"webhookEvent":"project_created","project":{"id":7}}'
        expect: { subject: "project/7" }
