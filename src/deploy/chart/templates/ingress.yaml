{{- $name := include "event-receipts.fullname" . }}
{{- $ingresses := list }}

{{- if .Values.ingress.enabled }}
{{- /* Some controllers compare a prefix by characters, so that the prefix /events would publish /events.jsonl. */}}
{{- $paths := list (dict "path" "/events" "pathType" "Exact") (dict "path" "/events/check" "pathType" "Exact") (dict "path" "/webhooks/" "pathType" "Prefix") }}
{{- $settings := include "event-receipts.settings" . | fromYaml }}
{{- range $key, $path := $settings }}
{{- if and (regexMatch `^eventreceipts\.producers\.(\[[^\]]+\]|[^.]+)\.path$` $key) $path }}
{{- if not (regexMatch `^(/[\w.~-]+)+/?$` (toString $path)) }}
{{- fail (printf "The Ingress cannot publish a producer's path %v. In settings, write a path such as /api/stripe, without placeholders" $path) }}
{{- end }}
{{- $path = trimSuffix "/" $path }}
{{- $hasTenants := get $settings (print (trimSuffix "path" $key) "tenants") | toString | eq "true" }}
{{- $paths = append $paths (dict "path" $path "pathType" "Exact") }}
{{- $paths = append $paths (dict "path" (print $path "/") "pathType" ($hasTenants | ternary "Prefix" "Exact")) }}
{{- end }}
{{- end }}
{{- $host := required "Set host to the name to which producers send" .Values.host }}
{{- $ingresses = append $ingresses (dict "name" $name "host" $host "paths" (concat $paths .Values.ingress.extraPaths) "values" .Values.ingress) }}
{{- end }}

{{- if .Values.console.ingress.enabled }}
{{- $host := required "Set console.host to the name at which operators open the console" .Values.console.host }}
{{- $paths := list (dict "path" "/" "pathType" "Prefix") }}
{{- $ingresses = append $ingresses (dict "name" (print $name "-console") "host" $host "paths" $paths "values" .Values.console.ingress) }}
{{- end }}

{{- range $ingresses }}
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .name }}
  labels: {{- include "event-receipts.labels" $ | nindent 4 }}
  annotations: {{- toYaml .values.annotations | nindent 4 }}
spec:
  {{- with .values.className }}
  ingressClassName: {{ . }}
  {{- end }}
  tls:
    - hosts: [{{ .host | quote }}]
      {{- with .values.tlsSecret }}
      secretName: {{ . }}
      {{- end }}
  rules:
    - host: {{ .host | quote }}
      http:
        paths:
          {{- range .paths }}
          - path: {{ .path | quote }}
            pathType: {{ .pathType }}
            backend:
              service: { name: {{ $name }}, port: { name: http } }
          {{- end }}
{{- end }}
