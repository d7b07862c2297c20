title: Onfido
secret: webhook token
subject: the check, report, workflow run, task of a run, or other object
withoutTime: events whose object has no time of start or completion
examples:
  - evidence: accepted by npm package @onfido/api 6.2.0
    secret: made-up-secret-for-onfido
    now: 1767225600
    headers:
      Content-Type: application/json
      X-SHA2-Signature: bb99e55f580e6d90115adb9ea46ac7d72e3800bb9e25920f35921ceee73cbb81
    body: '{"payload":{"resource_type":"check","action":"check.completed","object":{"id":"made-up-check","status":"complete","completed_at_iso8601":"2026-01-01T00:00:00Z"}}}'
    events:
      - id: f27864d4ce2c219a22d775fc1e658c65844176e21f88c782a70950c55949a2d7
        type: check.completed
        time: "2026-01-01T00:00:00Z"
        subject: made-up-check
cases:
  - name: the tasks of two runs do not supersede each other
    requests:
      - body: '{"payload":{"resource_type":"workflow_task","action":"workflow_task.completed","object":{"id":"start","workflow_run_id":"run1","completed_at_iso8601":"2026-01-01T00:00:09Z"}}}'
        expect: { subject: "run1#start", time: "2026-01-01T00:00:09Z" }
      - body: '{"payload":{"resource_type":"workflow_task","action":"workflow_task.completed","object":{"id":"start","workflow_run_id":"run2","completed_at_iso8601":"2026-01-01T00:00:05Z"}}}'
        expect: { subject: "run2#start", time: "2026-01-01T00:00:05Z" }
  - name: the start of a task is older than its completion
    requests:
      - body: '{"payload":{"resource_type":"workflow_task","action":"workflow_task.completed","object":{"id":"start","workflow_run_id":"run3","completed_at_iso8601":"2026-01-01T00:00:09Z"}}}'
        expect: { subject: "run3#start", time: "2026-01-01T00:00:09Z" }
      - body: '{"payload":{"resource_type":"workflow_task","action":"workflow_task.started","object":{"id":"start","workflow_run_id":"run3","started_at_iso8601":"2026-01-01T00:00:05Z"}}}'
        expect: { subject: "run3#start", time: "2026-01-01T00:00:05Z", outcome: superseded }
