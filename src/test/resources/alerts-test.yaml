# For "promtool test rules". Each alert is silent at first, and fires later.
rule_files: [../../deploy/chart/files/alerts.yaml]
tests:
  - interval: 1m
    input_series:
      - { series: 'event_receipts_incidents_open{job="event-receipts",instance="a",kind="events-missing",subject="stripe",severity="critical"}', values: _x20 1x9 stale }
      - { series: 'event_receipts_incidents_open{job="event-receipts",instance="b",kind="events-missing",subject="stripe",severity="critical"}', values: _x20 1x9 stale }
      - { series: 'event_receipts_incidents_open{job="event-receipts",instance="a",kind="events-rejected",subject="orders",severity="warning"}', values: _x20 3x9 stale }
    alert_rule_test:
      - { alertname: Incident, eval_time: 19m }
      - alertname: Incident
        eval_time: 21m
        exp_alerts:
          - exp_labels: { job: event-receipts, kind: events-missing, subject: stripe, severity: critical }
            exp_annotations:
              summary: "Incident: events-missing stripe"
              console: https://receipts.example/console
              runbook_url: https://receipts.example/console/runbooks#events-missing
          - exp_labels: { job: event-receipts, kind: events-rejected, subject: orders, severity: warning }
            exp_annotations:
              summary: "Incident: events-rejected orders"
              console: https://receipts.example/console
              runbook_url: https://receipts.example/console/runbooks#events-rejected
      - { alertname: Incident, eval_time: 31m }

  - interval: 1m
    # One instance fails, then the other one, and then service discovery removes both.
    input_series:
      - { series: 'up{job="event-receipts",instance="a"}', values: 1x9 0x19 stale }
      - { series: 'up{job="event-receipts",instance="b"}', values: 1x19 0x9 stale }
    alert_rule_test:
      - { alertname: InstanceDown, eval_time: 9m }
      - alertname: InstanceDown
        eval_time: 13m
        exp_alerts:
          - exp_labels: { job: event-receipts, severity: warning, instance: a }
            exp_annotations:
              summary: The instance a does not answer
              console: https://receipts.example/console/instances
              runbook_url: https://receipts.example/console/runbooks#instancedown
      - { alertname: ReceiverDown, eval_time: 19m }
      - { alertname: InstanceDown, eval_time: 23m }
      - alertname: ReceiverDown
        eval_time: 23m
        exp_alerts: &all-down
          - exp_labels: { job: event-receipts, severity: critical }
            exp_annotations:
              summary: No instance answers, so events are not received
              console: https://receipts.example/console
              runbook_url: https://receipts.example/console/runbooks#receiverdown
              description: >-
                Read the end of an instance's log, which names the cause of a failed startup.
                If /actuator/health/liveness answers, check the address and the password that Prometheus uses.
      - { alertname: ReceiverDown, eval_time: 40m, exp_alerts: *all-down }

  - interval: 1m
    input_series:
      - { series: 'hikaricp_connections_timeout_total{job="event-receipts"}', values: 0x19 1+4x30 }
    alert_rule_test:
      - { alertname: DatabaseUnreachable, eval_time: 19m }
      - alertname: DatabaseUnreachable
        eval_time: 24m
        exp_alerts:
          - exp_labels: { job: event-receipts, severity: critical }
            exp_annotations:
              summary: The receiver cannot connect to its database
              console: https://receipts.example/console
              runbook_url: https://receipts.example/console/runbooks#databaseunreachable

  - interval: 1m
    input_series:
      - { series: 'event_receipts_deliveries_total{job="event-receipts",state="unavailable"}', values: _x20 1+4x30 }
      - { series: 'event_receipts_deliveries_total{job="event-receipts",state="effect-recorded"}', values: 1+4x50 }
    alert_rule_test:
      - { alertname: EventsNotRecorded, eval_time: 19m }
      - alertname: EventsNotRecorded
        eval_time: 25m
        exp_alerts:
          - exp_labels: { job: event-receipts, severity: critical }
            exp_annotations:
              summary: Deliveries cannot be recorded, usually because the database is down, full or too slow
              console: https://receipts.example/console
              runbook_url: https://receipts.example/console/runbooks#eventsnotrecorded

  - interval: 1m
    input_series:
      - { series: 'event_receipts_contracts_invalid{job="event-receipts"}', values: 0x17 1x30 }
    alert_rule_test:
      - { alertname: ContractInvalid, eval_time: 19m }
      - alertname: ContractInvalid
        eval_time: 24m
        exp_alerts:
          - exp_labels: { job: event-receipts, severity: warning }
            exp_annotations:
              summary: A contract file is invalid, so the previous contracts stay active
              console: https://receipts.example/console
              runbook_url: https://receipts.example/console/runbooks#contractinvalid

  - interval: 1m
    input_series:
      - { series: 'event_receipts_retention_lag_seconds{job="event-receipts"}', values: 0+60x135 30x10 }
    alert_rule_test:
      - { alertname: RetentionBehind, eval_time: 115m }
      - { alertname: RetentionBehind, eval_time: 140m }
      - alertname: RetentionBehind
        eval_time: 125m
        exp_alerts:
          - exp_labels: { job: event-receipts, severity: warning }
            exp_annotations:
              summary: Retention has not caught up for two hours, so expired data may still be stored
              console: https://receipts.example/console
              runbook_url: https://receipts.example/console/runbooks#retentionbehind
