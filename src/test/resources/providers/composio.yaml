title: Composio
secret: webhook secret
subject: the trigger, which all its messages share, or the expired account
examples:
  - evidence: accepted by npm package @composio/core 0.17.0
    secret: made-up-secret-for-composio
    now: 1767225600
    headers:
      Content-Type: application/json
      webhook-id: msg_madeup1
      webhook-timestamp: "1767225600"
      webhook-signature: v1,XcFMc7PMYbIH0bGO+WKyjc3b6PMmNZmayTUa1cSixFc=
    body: '{"id":"msg_madeup1","timestamp":"2026-01-01T00:00:00.000Z","type":"composio.trigger.message","metadata":{"log_id":"log_madeup1","trigger_slug":"GITHUB_COMMIT_EVENT","trigger_id":"ti_madeup1","connected_account_id":"ca_madeup1","auth_config_id":"ac_madeup1","user_id":"made-up"},"data":{"message":"Käse"}}'
    events:
      - id: msg_madeup1
        type: composio.trigger.message
        time: "2026-01-01T00:00:00.000Z"
        subject: ti_madeup1
cases:
  - name: an expired account has a subject
    requests:
      - headers: { webhook-id: msg_case125 }
        body: '{"type":"composio.connected_account.expired","timestamp":"2026-01-01T00:00:00Z","data":{"id":"ca_1"}}'
        expect: { type: "composio.connected_account.expired", subject: "ca_1", time: "2026-01-01T00:00:00Z" }
