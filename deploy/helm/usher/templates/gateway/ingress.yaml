{{- if .Values.gateways.ingress.enabled -}}
{{ include "usher.ingress" (list . .Values.gateways (printf "%s-gateway" (include "usher.name" .))) }}
{{- end }}
