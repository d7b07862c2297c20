# Prometheus alert rules. Replace https://receipts.example with the address of your receiver, and name
# the scrape job event-receipts; the Helm chart does both. Instances that share a database report the same gauges,
# hence "max".
groups:
  - name: event-receipts
    rules:
      # The receiver detects incidents itself, and sets their severity. The other rules cover what it cannot report.
      - alert: Incident
        expr: max by (job, kind, subject, severity) (event_receipts_incidents_open{job="event-receipts"}) > 0
        for: 30s
        annotations:
          summary: "Incident: {{ $labels.kind }} {{ $labels.subject }}"
          console: https://receipts.example/console
          runbook_url: "https://receipts.example/console/runbooks#{{ $labels.kind }}"

      # Service discovery removes "up" together with the last instance.
      - alert: ReceiverDown
        expr: max by (job) (up{job="event-receipts"}) == 0 or absent(up{job="event-receipts"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No instance answers, so events are not received
          console: https://receipts.example/console
          runbook_url: https://receipts.example/console/runbooks#receiverdown
          # The receiver serves the runbook, so that link may not work during this alert.
          description: >-
            Read the end of an instance's log, which names the cause of a failed startup.
            If /actuator/health/liveness answers, check the address and the password that Prometheus uses.

      - alert: InstanceDown
        expr: up{job="event-receipts"} == 0 and on (job) up{job="event-receipts"} == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: The instance {{ $labels.instance }} does not answer
          console: https://receipts.example/console/instances
          runbook_url: https://receipts.example/console/runbooks#instancedown

      - alert: DatabaseUnreachable
        expr: sum by (job) (increase(hikaricp_connections_timeout_total{job="event-receipts"}[2m])) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: The receiver cannot connect to its database
          console: https://receipts.example/console
          runbook_url: https://receipts.example/console/runbooks#databaseunreachable

      - alert: EventsNotRecorded
        expr: sum by (job) (increase(event_receipts_deliveries_total{job="event-receipts",state="unavailable"}[2m])) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          summary: Deliveries cannot be recorded, usually because the database is down, full or too slow
          console: https://receipts.example/console
          runbook_url: https://receipts.example/console/runbooks#eventsnotrecorded

      - alert: ContractInvalid
        expr: max by (job) (event_receipts_contracts_invalid{job="event-receipts"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: A contract file is invalid, so the previous contracts stay active
          console: https://receipts.example/console
          runbook_url: https://receipts.example/console/runbooks#contractinvalid

      - alert: RetentionBehind
        expr: max by (job) (event_receipts_retention_lag_seconds{job="event-receipts"}) > 3600
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: Retention has not caught up for two hours, so expired data may still be stored
          console: https://receipts.example/console
          runbook_url: https://receipts.example/console/runbooks#retentionbehind
