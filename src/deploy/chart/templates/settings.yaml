{{- range $key, $value := include "event-receipts.settings" . | fromYaml }}
{{- if and $value (regexMatch `^(eventreceipts\.path|server\.servlet\.context-?path|management\.(server|endpoints\.web)\.base-?path)$` $key) }}
{{- fail (printf "Remove the path prefix %v from settings: the chart's probes and Ingress use the default addresses" $value) }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "event-receipts.fullname" . }}-settings
  labels: {{- include "event-receipts.labels" . | nindent 4 }}
data:
  # The second document has your settings, and overrides the first.
  application.yaml: |
    spring.datasource.url: {{ required "Set database.url, as in jdbc:postgresql://db.example/receipts" .Values.database.url | quote }}
    spring.datasource.username: {{ .Values.database.username | quote }}
    event-receipts.contracts: /etc/event-receipts/contracts
    # If no credentials are configured, this address makes startup fail with a message, instead of the probes failing silently.
    server.address: 0.0.0.0
    server.request.header.forwarded.strategy: web-server
    {{- with .Values.proxies }}
    server.tomcat.remoteip.internal-proxies: {{ join ", " . | quote }}
    {{- end }}
    {{- with .Values.console.host }}
    event-receipts.console-url: https://{{ . }}/console
    {{- end }}
    {{- if .Values.monitoring.enabled }}
    event-receipts.operators.prometheus.role: metrics
    {{- end }}
    {{- with .Values.settings }}
    ---
    {{- toYaml . | nindent 4 }}
    {{- end }}
