{{- if eq (empty .Values.contracts) (empty .Values.contractsConfigMap) }}
{{- fail "Set either contracts or contractsConfigMap" }}
{{- end }}
{{- if .Values.contracts }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-contracts
  labels: {{- include "event-receipts.labels" . | nindent 4 }}
data: {{- toYaml .Values.contracts | nindent 2 }}
{{- end }}
