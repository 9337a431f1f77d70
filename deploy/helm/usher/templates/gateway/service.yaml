{{- if .Values.gateways.enabled }}
{{- $name := include "usher.name" . -}}
# For buyers, through your ingress. Staff and backends use the Service {{ $name }}.
{{ include "usher.service" (list . .Values.gateways (printf "%s-gateway" $name)) }}
{{- end }}
