title: GitHub
secret: webhook secret
subject: the issue, pull request, comment, ref or other object; otherwise the repository or account
withoutTime: refs, labels, members and other events without a time of change
compared: the examples of octokit/webhooks
examples:
  - evidence: signed by npm package @octokit/webhooks-methods 6.0.0
    secret: made-up-secret-for-github
    now: 1767225600
    headers:
      Content-Type: application/json
      X-GitHub-Delivery: "00000000-0000-4000-8000-000000000001"
      X-GitHub-Event: pull_request
      X-Hub-Signature-256: sha256=84e79ade5fb1047e3af5662bac057423f57f39edfb54668254127640e9036b09
    body: '{"action":"opened","number":7,"pull_request":{"id":1007,"number":7,"state":"open","title":"Käse","created_at":"2026-01-01T00:00:00Z","updated_at":"2026-01-01T00:00:00Z"},"repository":{"id":1,"full_name":"made-up/shop","url":"https://api.github.com/repos/made-up/shop"},"sender":{"login":"made-up"}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: com.github.pull_request.opened
        time: "2026-01-01T00:00:00Z"
        subject: "made-up/shop#7"
        repository: made-up/shop
cases:
  - name: a deployment's status belongs to the deployment
    requests:
      - headers: { X-GitHub-Event: "deployment", X-GitHub-Delivery: "made-up-101" }
        body: '{"action":"created","deployment":{"id":55},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#55" }
      - headers: { X-GitHub-Event: "deployment_status", X-GitHub-Delivery: "made-up-102" }
        body: '{"action":"created","deployment":{"id":55},"deployment_status":{"state":"in_progress"},"check_run":{"id":66},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#55" }
  - name: an issue, a milestone and alerts with one number do not supersede each other
    requests:
      - headers: { X-GitHub-Event: "issues", X-GitHub-Delivery: "made-up-103" }
        body: '{"action":"milestoned","issue":{"number":3,"updated_at":"2026-01-01T00:00:09Z"},"milestone":{"number":3,"updated_at":"2026-01-01T00:00:07Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#3" }
      - headers: { X-GitHub-Event: "milestone", X-GitHub-Delivery: "made-up-104" }
        body: '{"action":"created","milestone":{"number":3,"updated_at":"2026-01-01T00:00:07Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#milestone/3" }
      - headers: { X-GitHub-Event: "dependabot_alert", X-GitHub-Delivery: "made-up-105" }
        body: '{"action":"created","alert":{"number":3,"updated_at":"2026-01-01T00:00:05Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#dependabot_alert/3" }
      - headers: { X-GitHub-Event: "code_scanning_alert", X-GitHub-Delivery: "made-up-106" }
        body: '{"action":"created","alert":{"number":3,"updated_at":"2026-01-01T00:00:03Z"},"ref":"refs/heads/main","repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#code_scanning_alert/3" }
  - name: a status supersedes only those of its context
    requests:
      - headers: { X-GitHub-Event: "status", X-GitHub-Delivery: "made-up-107" }
        body: '{"sha":"abc123","context":"build","updated_at":"2026-01-01T00:00:05Z","repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#abc123/build" }
      - headers: { X-GitHub-Event: "status", X-GitHub-Delivery: "made-up-108" }
        body: '{"sha":"abc123","context":"lint","updated_at":"2026-01-01T00:00:03Z","repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#abc123/lint" }
      - headers: { X-GitHub-Event: "status", X-GitHub-Delivery: "made-up-109" }
        body: '{"sha":"abc123","context":"build","updated_at":"2026-01-01T00:00:01Z","repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#abc123/build", outcome: "superseded" }
  - name: an older push does not win, and no other event has its time
    requests:
      - headers: { X-GitHub-Event: "push", X-GitHub-Delivery: "made-up-190" }
        body: '{"ref":"refs/heads/late","after":"b","repository":{"full_name":"made-up/shop","pushed_at":1767225609}}'
        expect: { subject: "made-up/shop#refs/heads/late", time: "2026-01-01T00:00:09Z" }
      - headers: { X-GitHub-Event: "push", X-GitHub-Delivery: "made-up-191" }
        body: '{"ref":"refs/heads/late","after":"a","repository":{"full_name":"made-up/shop","pushed_at":1767225601}}'
        expect: { subject: "made-up/shop#refs/heads/late", time: "2026-01-01T00:00:01Z", outcome: "superseded" }
      - headers: { X-GitHub-Event: "create", X-GitHub-Delivery: "made-up-192" }
        body: '{"ref":"other","ref_type":"branch","repository":{"full_name":"made-up/shop","pushed_at":"2026-01-01T00:00:01Z"}}'
        expect: { subject: "made-up/shop#other", time: "" }
  - name: a push and a check run
    requests:
      - headers: { X-GitHub-Event: "push", X-GitHub-Delivery: "made-up-110" }
        body: '{"ref":"refs/heads/next","repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#refs/heads/next", type: "com.github.push", time: "" }
      - headers: { X-GitHub-Event: "check_run", X-GitHub-Delivery: "made-up-111" }
        body: '{"action":"completed","check_run":{"id":67,"started_at":"2026-01-01T00:00:01Z","completed_at":"2026-01-01T00:00:04Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#67", type: "com.github.check_run.completed", time: "2026-01-01T00:00:04Z" }
