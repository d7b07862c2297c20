title: OpenAI
secret: "`whsec_…`"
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
