{{/* The labels of all objects, which are named after the release. They also select the pods. */}}
{{- define "event-receipts.labels" -}}
app.kubernetes.io/name: {{ .Chart.Name }}
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "event-receipts.host" -}}
{{ required "Set host to the name under which the receivers are reached" .Values.host }}
{{- end }}
