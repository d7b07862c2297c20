title: GitLab
secret: signing token, `whsec_…`, or the secret token
note: With the secret token, everything is unsigned. Before 17.4, a webhook that you resend by hand is a new event.
subject: the merge request, issue, comment, pipeline, job, ref or other object; otherwise the project, group or user
withoutTime: pushes, tags, pipelines, releases, wiki pages, feature flags, tokens, members, projects, groups and users
compared: GitLab's documentation, and the requests in hookdeck/webhook-samples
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
        subject: "made-up/shop#push/refs/heads/main"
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
        subject: "made-up/shop#push/refs/heads/main"
cases:
  - name: two merge requests do not supersede each other
    requests:
      - headers: { X-Gitlab-Event: "Merge Request Hook", Idempotency-Key: "made-up-112" }
        body: '{"object_kind":"merge_request","project":{"path_with_namespace":"made-up/shop"},"object_attributes":{"id":901,"iid":1,"action":"update","updated_at":"2026-01-01 00:00:05 UTC"}}'
        expect: { subject: "made-up/shop#merge_request/901", time: "2026-01-01T00:00:05Z" }
      - headers: { X-Gitlab-Event: "Merge Request Hook", Idempotency-Key: "made-up-113" }
        body: '{"object_kind":"merge_request","project":{"path_with_namespace":"made-up/shop"},"object_attributes":{"id":902,"iid":2,"action":"update","updated_at":"2026-01-01 00:00:03 UTC"}}'
        expect: { subject: "made-up/shop#merge_request/902", time: "2026-01-01T00:00:03Z" }
  - name: events without a project object have a subject
    requests:
      - headers: { X-Gitlab-Event: "Member Hook", Idempotency-Key: "made-up-114" }
        body: '{"event_name":"user_add_to_group","group_id":41}'
        expect: { subject: "41" }
      - headers: { X-Gitlab-Event: "Project Hook", Idempotency-Key: "made-up-115" }
        body: '{"event_name":"project_create","path_with_namespace":"made-up/new","project_id":8}'
        expect: { subject: "made-up/new" }
      - headers: { X-Gitlab-Event: "Vulnerability Hook", Idempotency-Key: "made-up-116" }
        body: '{"object_kind":"vulnerability","object_attributes":{"url":"https://gitlab.example/made-up/shop/-/security/vulnerabilities/4","updated_at":"2026-01-01T00:00:01Z"}}'
        expect: { subject: "https://gitlab.example/made-up/shop/-/security/vulnerabilities/4" }
  - name: a job, a deployment and a pipeline
    requests:
      - headers: { X-Gitlab-Event: "Job Hook", Idempotency-Key: "made-up-117" }
        body: '{"object_kind":"build","project":{"path_with_namespace":"made-up/shop"},"ref":"main","build_id":5,"build_created_at":"2026-01-01T00:00:01Z","build_started_at":"2026-01-01T00:00:04Z"}'
        expect: { subject: "made-up/shop#build/5", time: "2026-01-01T00:00:04Z" }
      - headers: { X-Gitlab-Event: "Deployment Hook", Idempotency-Key: "made-up-118" }
        body: '{"object_kind":"deployment","project":{"path_with_namespace":"made-up/shop"},"deployment_id":5,"status_changed_at":"2026-01-01 00:00:02 UTC"}'
        expect: { subject: "made-up/shop#deployment/5", time: "2026-01-01T00:00:02Z" }
      - headers: { X-Gitlab-Event: "Pipeline Hook", Idempotency-Key: "made-up-119" }
        body: '{"object_kind":"pipeline","project":{"path_with_namespace":"made-up/shop"},"object_attributes":{"id":5}}'
        expect: { subject: "made-up/shop#pipeline/5", time: "" }
