{{- /* Rejects combinations of values that cannot work. values.schema.json checks each value alone. This renders nothing. */ -}}
{{- $name := include "usher.name" . }}
{{- $nodes := .Values.nodes }}
{{- $gateways := .Values.gateways }}
{{- $backup := .Values.backup }}
{{- $restore := .Values.restore }}

{{- /* A pod's label with the revision is the name and 11 characters, of at most 63. */}}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,50}[a-z0-9])?$" $name) }}
  {{- fail (printf "%q cannot name a StatefulSet and its Services: set fullnameOverride to at most 52 lowercase letters, digits and hyphens, with a letter first" $name) }}
{{- end }}

{{- if and (gt (int $nodes.replicas) 1) (lt (int $nodes.replicas) (int $nodes.voters)) }}
  {{- fail (printf "nodes.replicas is %v, but a group has %v voters: use at least that many nodes, or 1 for a trial" $nodes.replicas $nodes.voters) }}
{{- end }}

{{- if $nodes.trustCallers }}
  {{- range $way, $open := dict "gateways.enabled" $gateways.enabled "nodes.ingress.enabled" $nodes.ingress.enabled "nodes.service.type" (ne $nodes.service.type "ClusterIP") }}
    {{- if $open }}
      {{- fail (printf "nodes.trustCallers with %s would give every visitor full access: create API keys, and turn nodes.trustCallers off" $way) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- /* A flag wins over its variable, so a variable for one of these would be ignored without a word. */}}
{{- $own := dict
  "nodes" "data listen monitor-listen trust-callers https-by-proxy trusted-proxy tls-cert tls-key node-id raft-listen raft-advertise bootstrap-expect voters join replace-lost peer-ca peer-cert peer-key log-format backup-to backup-public-key backup-plaintext backup-retention backup-snapshot-interval"
  "gateways" "upstream upstream-ca key-file listen monitor-listen https-by-proxy trusted-proxy log-format"
  "restore" "data file from at identity-file" }}
{{- range $part, $flags := $own }}
  {{- $values := get $.Values $part }}
  {{- range $flag := splitList " " $flags }}
    {{- range $values.extraArgs }}
      {{- if regexMatch (printf "^--%s(=|$)" $flag) . }}
        {{- fail (printf "%s.extraArgs has --%s, which the chart sets from its own values" $part $flag) }}
      {{- end }}
    {{- end }}
    {{- range $values.extraEnv }}
      {{- if eq .name (printf "USHER_%s" (upper $flag | replace "-" "_")) }}
        {{- fail (printf "%s.extraEnv has %s, but the chart sets --%s from its own values" $part .name $flag) }}
      {{- end }}
    {{- end }}
  {{- end }}
  {{- if and (dig "service" "externalTrafficPolicy" "" $values) (eq $values.service.type "ClusterIP") }}
    {{- fail (printf "%s.service.externalTrafficPolicy needs the type LoadBalancer or NodePort" $part) }}
  {{- end }}
  {{- if and (dig "ingress" "enabled" false $values) (not $values.ingress.host) }}
    {{- fail (printf "%s.ingress.enabled needs %s.ingress.host" $part $part) }}
  {{- end }}
{{- end }}

{{- if and $gateways.ingress.enabled (not $gateways.enabled) }}
  {{- fail "gateways.ingress.enabled needs gateways.enabled" }}
{{- end }}
{{- if and $gateways.enabled $gateways.autoscaling.enabled }}
  {{- if gt (int $gateways.autoscaling.minReplicas) (int $gateways.autoscaling.maxReplicas) }}
    {{- fail "gateways.autoscaling.minReplicas is above maxReplicas" }}
  {{- end }}
  {{- if not (dig "resources" "requests" "cpu" "" $gateways) }}
    {{- fail "gateways.autoscaling needs gateways.resources.requests.cpu, of which cpuPercent is a share" }}
  {{- end }}
{{- end }}

{{- if and (not $backup.to) (or $backup.publicKeys $backup.plaintext $backup.retention $backup.snapshotInterval) }}
  {{- fail "backup.publicKeys, backup.plaintext, backup.retention and backup.snapshotInterval need backup.to" }}
{{- end }}
{{- range $value, $url := dict "backup.to" $backup.to "restore.from" $restore.from }}
  {{- $mounted := false }}
  {{- range $nodes.extraVolumeMounts }}
    {{- $mounted = or $mounted (hasPrefix (printf "file://%s/" (clean .mountPath)) (printf "%s/" $url)) }}
  {{- end }}
  {{- if and (hasPrefix "file:" $url) (not $mounted) }}
    {{- fail (printf "%s is on none of nodes.extraVolumeMounts: mount a volume there that all nodes share" $value) }}
  {{- end }}
{{- end }}
{{- if $restore.enabled }}
  {{- if and $restore.at (not $restore.from) }}
    {{- fail "restore.at needs restore.from: a backup file has one moment" }}
  {{- end }}
  {{- if and $restore.from (eq $restore.from $backup.to) }}
    {{- fail "backup.to is the same as restore.from, but a restored cluster cannot write to the old one's location: give backup.to a new prefix" }}
  {{- end }}
{{- end }}

{{- if and (not .Values.networkPolicy.enabled) (or .Values.networkPolicy.apiFrom .Values.networkPolicy.metricsFrom) }}
  {{- fail "networkPolicy.apiFrom and networkPolicy.metricsFrom restrict nothing without networkPolicy.enabled" }}
{{- end }}
{{- if and .Values.serviceAccount.annotations (not .Values.serviceAccount.create) }}
  {{- fail "serviceAccount.annotations needs serviceAccount.create" }}
{{- end }}
{{- if and .Values.monitoring.alerts.enabled (not .Values.monitoring.podMonitor.enabled) }}
  {{- fail "monitoring.alerts.enabled needs monitoring.podMonitor.enabled, because the alerts select its jobs" }}
{{- end }}
