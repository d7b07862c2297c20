title: GitLab
secret: signing token, `whsec_…`, or the secret token
note: With the secret token, everything is unsigned. Before 17.4, a webhook that you resend by hand is a new event.
examples:
  - source: https://docs.gitlab.com/user/project/integrations/webhooks/
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLWdpdGxhYjAwMDAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Gitlab-Event: Push Hook
      X-Gitlab-Event-UUID: "00000000-0000-4000-8000-000000000002"
      Idempotency-Key: "00000000-0000-4000-8000-000000000001"
      webhook-id: "00000000-0000-4000-8000-000000000001"
      webhook-timestamp: "1767225600"
      webhook-signature: v1,qbiwKoRKLlXBrQOQm9EAgL5xE6V/+DD/9E+qLW7gtzM=
    body: '{"object_kind":"push","event_name":"push","ref":"refs/heads/main","project_id":7,"project":{"id":7,"name":"Käse","path_with_namespace":"made-up/shop"},"commits":[],"total_commits_count":0}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: Push Hook
        subject: made-up/shop
  - source: https://docs.gitlab.com/user/project/integrations/webhooks/
    secret: made-up-token-for-gitlab
    now: 1767225600
    headers:
      Content-Type: application/json
      X-Gitlab-Event: Push Hook
      X-Gitlab-Event-UUID: "00000000-0000-4000-8000-000000000002"
      Idempotency-Key: "00000000-0000-4000-8000-000000000001"
      X-Gitlab-Token: made-up-token-for-gitlab
    body: '{"object_kind":"push","event_name":"push","ref":"refs/heads/main","project_id":7,"project":{"id":7,"name":"Käse","path_with_namespace":"made-up/shop"},"commits":[],"total_commits_count":0}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: Push Hook
        subject: made-up/shop
