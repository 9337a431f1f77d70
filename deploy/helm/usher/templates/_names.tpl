{{/*
The name of the StatefulSet, with which all other names begin. Selectors have only app.kubernetes.io/name, because they are
immutable and the plain manifests have no other. So that label has this name and not the chart's, to keep releases apart.
*/}}
{{- define "usher.name" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (printf "%s-%s" .Release.Name .Chart.Name) (contains .Chart.Name .Release.Name)) -}}
{{- end }}

{{/* The names of the nodes' pods, which are their node IDs, separated by spaces. */}}
{{- define "usher.pods" -}}
{{- range $i := until (int .Values.nodes.replicas) }}{{ if $i }} {{ end }}{{ include "usher.name" $ }}-{{ $i }}{{ end -}}
{{- end }}

{{/* The addresses of all nodes, separated by commas. Takes the root, a prefix and a port. */}}
{{- define "usher.addresses" -}}
{{- $root := index . 0 -}}
{{- range $i, $pod := splitList " " (include "usher.pods" $root) -}}
{{ if $i }},{{ end }}{{ index $ 1 }}{{ $pod }}.{{ include "usher.name" $root }}-peers:{{ index $ 2 }}
{{- end -}}
{{- end }}

{{- define "usher.peersSecret" -}}
{{- .Values.nodes.peers.existingSecret | default (printf "%s-peers" (include "usher.name" .)) -}}
{{- end }}

{{- define "usher.gatewaySecret" -}}
{{- .Values.gateways.key.existingSecret | default (printf "%s-gateway" (include "usher.name" .)) -}}
{{- end }}

{{- define "usher.serviceAccount" -}}
{{- .Values.serviceAccount.name | default (ternary (include "usher.name" .) "" .Values.serviceAccount.create) -}}
{{- end }}

{{- define "usher.image" -}}
{{- with .Values.image }}{{ .repository }}:{{ .tag | default $.Chart.AppVersion }}{{ with .digest }}@{{ . }}{{ end }}{{ end -}}
{{- end }}

{{- define "usher.gatewayImage" -}}
{{- .Values.gateways.image | default (include "usher.image" .) -}}
{{- end }}

{{/*
An object's metadata. Takes a dict of root and name, and optionally app (the label, if it is not the name), labels and
annotations.
*/}}
{{- define "usher.metadata" -}}
metadata:
  name: {{ .name }}
  namespace: {{ .root.Release.Namespace | quote }}
  labels:
    app.kubernetes.io/name: {{ .app | default .name }}
    app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
    app.kubernetes.io/managed-by: {{ .root.Release.Service }}
    helm.sh/chart: {{ printf "%s-%s" .root.Chart.Name .root.Chart.Version | replace "+" "_" }}
    {{- with merge (dict) (.labels | default dict) (.root.Values.commonLabels | default dict) }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with .annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
