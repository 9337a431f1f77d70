{{/* The parts that pods have in common. Unless it says otherwise, each takes the root and the values of nodes or gateways. */}}

{{/* Also takes the pods' name. No label has a version, so that a new chart alone restarts nothing. */}}
{{- define "usher.podMetadata" -}}
{{- $root := index . 0 }}{{ $own := index . 1 -}}
metadata:
  labels:
    app.kubernetes.io/name: {{ index . 2 }}
    app.kubernetes.io/instance: {{ $root.Release.Name | quote }}
    {{- with $own.podLabels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $own.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{- define "usher.podSpec" -}}
{{- $root := index . 0 }}{{ $own := index . 1 -}}
automountServiceAccountToken: false
# A Service named usher would inject variables with the same prefix as Usher's settings.
enableServiceLinks: false
{{- with $root.Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- range $field := list "nodeSelector" "tolerations" "topologySpreadConstraints" "priorityClassName" }}
{{- with get $own $field }}
{{ toYaml (dict $field .) }}
{{- end }}
{{- end }}
{{- with $root.Values.podSecurityContext }}
securityContext:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "usher.container" -}}
{{- $root := index . 0 }}{{ $own := index . 1 -}}
imagePullPolicy: {{ $root.Values.image.pullPolicy }}
{{- with $own.resources }}
resources:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with $root.Values.securityContext }}
securityContext:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The variables of the nodes and the restore that come from whole Secrets and ConfigMaps. Takes the root. */}}
{{- define "usher.envFrom" -}}
envFrom:
  - secretRef:
      {{- with .Values.backup.existingSecret }}
      name: {{ quote . }}
      {{- else }}
      name: {{ include "usher.name" . }}-backup
      optional: true
      {{- end }}
  {{- with .Values.nodes.extraEnvFrom }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* The bytes of a quantity, such as 1.5Gi. */}}
{{- define "usher.bytes" -}}
{{- $units := dict "" 1 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 -}}
{{- $unit := regexFind "[kKMGT]i?$" (toString .) -}}
{{- mulf (trimSuffix $unit (toString .)) (get $units $unit) | int64 -}}
{{- end }}

{{/*
GOMEMLIMIT, or nothing if extraEnv has it or the container has no memory limit. Takes the values of nodes or gateways, and the
numerator and denominator of a share of the limit.
*/}}
{{- define "usher.memoryLimit" -}}
{{- $own := index . 0 }}{{ $limit := dig "resources" "limits" "memory" "" $own -}}
{{- range $own.extraEnv }}{{ if eq .name "GOMEMLIMIT" }}{{ $limit = "" }}{{ end }}{{ end -}}
{{- if $limit }}{{ div (mul (include "usher.bytes" $limit) (index . 1)) (mul (index . 2) 1048576) }}MiB{{ end -}}
{{- end }}

{{/* The spec of a node's volume. Takes the root. */}}
{{- define "usher.claim" -}}
accessModes: [ReadWriteOnce]
{{- with .Values.nodes.storage.className }}
storageClassName: {{ quote . }}
{{- end }}
resources:
  requests:
    storage: {{ .Values.nodes.storage.size }}
{{- end }}
