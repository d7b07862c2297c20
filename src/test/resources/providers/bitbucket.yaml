title: Bitbucket Cloud
secret: webhook secret
subject: the comment, pull request or issue; otherwise the repository
withoutTime: pushes, forks, build statuses and changes of the repository
compared: the requests in hookdeck/webhook-samples, and the fixtures of go-playground/webhooks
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
cases:
  - name: pull requests and comments do not supersede each other
    requests:
      - headers: { X-Event-Key: "pullrequest:updated", X-Request-UUID: "made-up-120" }
        body: '{"pullrequest":{"id":1,"updated_on":"2026-01-01T00:00:05Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#pullrequest/1" }
      - headers: { X-Event-Key: "pullrequest:created", X-Request-UUID: "made-up-121" }
        body: '{"pullrequest":{"id":2,"updated_on":"2026-01-01T00:00:03Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#pullrequest/2" }
      - headers: { X-Event-Key: "pullrequest:comment_created", X-Request-UUID: "made-up-122" }
        body: '{"pullrequest":{"id":1,"updated_on":"2026-01-01T00:00:02Z"},"comment":{"id":1,"updated_on":"2026-01-01T00:00:02Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#comment/1" }
  - name: a withdrawn approval is newer than the update before it
    requests:
      - headers: { X-Event-Key: "pullrequest:updated", X-Request-UUID: "made-up-123" }
        body: '{"pullrequest":{"id":3,"updated_on":"2026-01-01T00:00:05Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#pullrequest/3" }
      - headers: { X-Event-Key: "pullrequest:unapproved", X-Request-UUID: "made-up-124" }
        body: '{"pullrequest":{"id":3,"updated_on":"2026-01-01T00:00:08Z"},"approval":{"date":"2026-01-01T00:00:01Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#pullrequest/3", time: "2026-01-01T00:00:08Z" }
  - name: an issue and a fork
    requests:
      - headers: { X-Event-Key: "issue:updated", X-Request-UUID: "made-up-125" }
        body: '{"issue":{"id":1,"updated_on":"2026-01-01T00:00:05Z"},"comment":{"id":2,"updated_on":"2026-01-01T00:00:05Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#issue/1" }
      - headers: { X-Event-Key: "issue:created", X-Request-UUID: "made-up-126" }
        body: '{"issue":{"id":1,"updated_on":"2026-01-01T00:00:01Z"},"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop#issue/1", outcome: "superseded" }
      - headers: { X-Event-Key: "repo:fork", X-Request-UUID: "made-up-127" }
        body: '{"repository":{"full_name":"made-up/shop"}}'
        expect: { subject: "made-up/shop", time: "" }
