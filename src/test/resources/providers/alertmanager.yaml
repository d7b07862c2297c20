title: Alertmanager
secret: "`http_config.authorization.credentials` of the webhook"
note: "The types are `alert.firing` and `alert.resolved`. A reminder (`repeat_interval`) has the same body as the notification before it, so it is a duplicate."
subject: the group of alerts
examples:
  - evidence: sent by Alertmanager 0.25.0
    secret: made-up-secret-of-the-programs
    now: 1798550220
    headers:
      Authorization: Bearer made-up-secret-of-the-programs
      Content-Type: application/json
    body: "{\"receiver\":\"receipts\",\"status\":\"firing\",\"alerts\":[{\"status\":\"firing\",\"labels\":{\"alertname\":\"DiskFull\"},\"annotations\":{},\"startsAt\":\"2026-01-01T00:00:00Z\",\"endsAt\":\"0001-01-01T00:00:00Z\",\"generatorURL\":\"\",\"fingerprint\":\"744e61ca074bea90\"}],\"groupLabels\":{\"alertname\":\"DiskFull\"},\"commonLabels\":{\"alertname\":\"DiskFull\"},\"commonAnnotations\":{},\"externalURL\":\"http://vm:24544\",\"version\":\"4\",\"groupKey\":\"{}:{alertname=\\\"DiskFull\\\"}\",\"truncatedAlerts\":0}\n"
    events:
      - id: "4ae2d33bbbbb76170984b5c29e8adff2bcabcf016105d491a91c5265848fd731"
        type: alert.firing
        subject: '{}:{alertname="DiskFull"}'
