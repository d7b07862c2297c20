title: GitHub
secret: webhook secret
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
