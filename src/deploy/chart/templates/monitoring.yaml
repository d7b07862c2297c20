{{- if .Values.monitoring.enabled }}
{{- $labels := merge (include "event-receipts.labels" . | fromYaml) .Values.monitoring.labels | toYaml }}
{{- $secret := required "Set monitoring.secret to the name of a Secret with username and password" .Values.monitoring.secret }}
{{- /* Each release is a job of its own, and its rules look only at that job. */}}
{{- $job := print .Release.Namespace "/" .Release.Name }}
{{- $rules := .Files.Get "files/alerts.yaml" | replace "receipts.example" (include "event-receipts.host" .) }}
{{- $rules = $rules | replace `job="event-receipts"` (printf "job=%q" $job) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- $labels | nindent 4 }}
spec:
  selector:
    matchLabels: {{- include "event-receipts.labels" . | nindent 6 }}
  endpoints:
    - port: http
      path: /actuator/prometheus
      interval: 15s
      basicAuth:
        username: { name: {{ $secret }}, key: username }
        password: { name: {{ $secret }}, key: password }
      relabelings:
        - { action: replace, targetLabel: job, replacement: {{ $job }} }
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{- $labels | nindent 4 }}
spec: {{- $rules | fromYaml | toYaml | nindent 2 }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-dashboard
  labels:
    {{- $labels | nindent 4 }}
    grafana_dashboard: "1"
data:
  event-receipts.json: {{ .Files.Get "files/dashboard.json" | quote }}
{{- end }}
