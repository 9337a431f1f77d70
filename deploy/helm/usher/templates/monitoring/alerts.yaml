{{- if .Values.monitoring.alerts.enabled }}
{{- $name := include "usher.name" . }}
{{- $alerts := .Values.monitoring.alerts }}
{{- /* Each release watches its own jobs. Otherwise all would fire for each cluster, and none for a cluster that is gone. */}}
{{- $jobs := printf `job=~"%s/%s(-gateway)?"` .Release.Namespace $name }}
{{- /* Sums by job drop the namespace, by which Alertmanager routes. */}}
{{- $labels := merge (dict) ($alerts.labels | default dict) (dict "namespace" .Release.Namespace "service" $name) }}
{{- $groups := (.Files.Get "files/alerts.yaml" | fromYaml).groups }}
{{- $unknown := $alerts.disabled | default list }}
{{- range $group := $groups }}
  {{- $rules := list }}
  {{- range $group.rules }}
    {{- if has .alert $unknown }}
      {{- $unknown = without $unknown .alert }}
    {{- else }}
      {{- $expr := regexReplaceAll `\b(usher_\w+)\{` .expr (printf "${1}{%s," $jobs) }}
      {{- $expr = regexReplaceAll `\b(usher_\w+)([^\w{]|$)` $expr (printf "${1}{%s}${2}" $jobs) }}
      {{- $rules = append $rules (merge (dict "expr" $expr "labels" (deepCopy $labels)) .) }}
    {{- end }}
  {{- end }}
  {{- $_ := set $group "rules" $rules }}
{{- end }}
{{- with $unknown }}
  {{- fail (printf "monitoring.alerts.disabled: there is no alert %s" (join ", " .)) }}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "usher.metadata" (dict "root" . "name" $name "labels" .Values.monitoring.labels) }}
spec:
  groups:
    {{- toYaml $groups | nindent 4 }}
{{- end }}
