title: OpenAI
secret: "`whsec_…`"
subject: the response, batch, job, run or call
compared: the webhook types of openai/openai-node
examples:
  - evidence: accepted by npm package openai 6.49.0
    secret: whsec_bWFkZS11cC1zZWNyZXQtZm9yLW9wZW5haTAwMDAwMDA=
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: wh_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,gqMhZnJOWL2rBo5iVhDgUqrTf5PclfU3puUKU9yO+9c=
    body: '{"object":"event","id":"evt_madeup1","type":"response.completed","created_at":1767225600,"data":{"id":"resp_madeup1"}}'
    events:
      - id: wh_madeup1
        type: response.completed
        time: "2026-01-01T00:00:00Z"
        subject: resp_madeup1
cases:
  - name: an incoming call has a subject
    requests:
      - headers: { webhook-id: msg_case122 }
        body: '{"type":"realtime.call.incoming","created_at":1767225600,"data":{"call_id":"rtc_1"}}'
        expect: { type: "realtime.call.incoming", subject: "rtc_1", time: "2026-01-01T00:00:00Z" }
  - name: batches and jobs are their own subjects
    requests:
      - headers: { webhook-id: msg_case123 }
        body: '{"type":"batch.completed","created_at":1767225600,"data":{"id":"batch_1"}}'
        expect: { type: "batch.completed", subject: "batch_1", time: "2026-01-01T00:00:00Z" }
      - headers: { webhook-id: msg_case124 }
        body: '{"type":"fine_tuning.job.failed","created_at":1767225600,"data":{"id":"ftjob-1"}}'
        expect: { type: "fine_tuning.job.failed", subject: "ftjob-1", time: "2026-01-01T00:00:00Z" }
