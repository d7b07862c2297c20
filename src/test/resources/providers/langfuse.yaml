title: Langfuse
secret: signing secret, `lf-whsec_…`
subject: the prompt's version, or the monitor; otherwise none
examples:
  - source: https://langfuse.com/docs/prompt-management/features/webhooks-slack-integrations
    secret: lf-whsec_made-up
    now: 1767225600
    headers:
      Content-Type: application/json
      x-langfuse-signature: t=1767225600,v1=76ca67e4cfacc73ef0210419a31ad315168f22160feb7856e3a2ab77e8e8e2a7
    body: '{"id":"00000000-0000-4000-8000-000000000001","timestamp":"2026-01-01T00:00:00.000Z","type":"prompt-version","apiVersion":"v1","action":"created","prompt":{"id":"00000000-0000-4000-8000-000000000002","name":"made-up","version":3}}'
    events:
      - id: "00000000-0000-4000-8000-000000000001"
        type: prompt-version.created
        time: "2026-01-01T00:00:00.000Z"
        subject: "made-up#3"
        schemaVersion: v1
cases:
  - name: two versions of a prompt do not supersede each other
    requests:
      - body: '{"id":"made-up-162","timestamp":"2026-01-01T00:00:02Z","apiVersion":"v1","type":"prompt-version","action":"updated","prompt":{"name":"greeting","version":2}}'
        expect: { subject: "greeting#2" }
      - body: '{"id":"made-up-163","timestamp":"2026-01-01T00:00:01Z","apiVersion":"v1","type":"prompt-version","action":"updated","prompt":{"name":"greeting","version":1}}'
        expect: { subject: "greeting#1" }
  - name: an alert belongs to its monitor
    requests:
      - body: '{"id":"made-up-164","timestamp":"2026-01-01T00:00:00Z","apiVersion":"v1","type":"monitor-alert","payload":{"monitorId":"monitor-1"}}'
        expect: { subject: "monitor-1" }
