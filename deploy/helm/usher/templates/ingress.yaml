{{- if .Values.nodes.ingress.enabled -}}
{{ include "usher.ingress" (list . .Values.nodes (include "usher.name" .)) }}
{{- end }}
