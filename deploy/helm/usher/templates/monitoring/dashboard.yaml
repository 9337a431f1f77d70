{{- if .Values.monitoring.dashboard.enabled }}
{{- $name := include "usher.name" . }}
{{- $dashboard := .Values.monitoring.dashboard -}}
apiVersion: v1
kind: ConfigMap
{{ include "usher.metadata" (dict "root" . "name" (printf "%s-dashboard" $name) "app" $name "labels" $dashboard.labels "annotations" $dashboard.annotations) }}
data:
  usher.json: |
    {{- .Files.Get "files/dashboard.json" | trim | nindent 4 }}
{{- end }}
