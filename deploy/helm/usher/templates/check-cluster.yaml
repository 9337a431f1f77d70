{{- /*
Rejects changes that would harm what is running, before Helm applies any of them. This renders nothing. lookup finds nothing
without a cluster, as in helm template, and then all checks pass.
*/ -}}
{{- $name := include "usher.name" . }}
{{- $namespace := .Release.Namespace }}
{{- $nodes := .Values.nodes }}
{{- $guide := "in docs/operations/kubernetes.md" }}

{{- /* The Secret may be missing: an operator may be about to create it, and the pods wait for it. */}}
{{- with lookup "v1" "Secret" $namespace (include "usher.peersSecret" .) }}
  {{- $data := .data | default dict }}
  {{- $files := list "ca.pem" }}
  {{- range splitList " " (include "usher.pods" $) }}
    {{- $files = concat $files (list (printf "%s.pem" .) (printf "%s-key.pem" .)) }}
  {{- end }}
  {{- range $file := $files }}
    {{- if not (hasKey $data $file) }}
      {{- fail (printf "the Secret %s has no %s: it needs the files of `usher cert node %s`" (include "usher.peersSecret" $) $file (include "usher.pods" $)) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $set := dict }}
{{- range (lookup "apps/v1" "StatefulSet" $namespace "").items }}
  {{- $ofRelease := eq (dig "annotations" "meta.helm.sh/release-name" "" .metadata) $.Release.Name }}
  {{- $ofChart := regexMatch (printf "^%s-[0-9]" $.Chart.Name) (dig "labels" "helm.sh/chart" "" .metadata) }}
  {{- if eq .metadata.name $name }}
    {{- $set = . }}
  {{- else if and $ofRelease $ofChart }}
    {{- fail (printf "renaming %s to %s would replace the cluster with an empty one: set fullnameOverride to %s" .metadata.name $name .metadata.name) }}
  {{- end }}
{{- end }}

{{- $volumes := list }}
{{- range (lookup "v1" "PersistentVolumeClaim" $namespace "").items }}
  {{- if regexMatch (printf "^data-%s-[0-9]+$" $name) .metadata.name }}
    {{- $volumes = append $volumes .metadata.name }}
  {{- end }}
{{- end }}

{{- if $set }}
  {{- $claim := (first $set.spec.volumeClaimTemplates).spec }}
  {{- $size := $claim.resources.requests.storage }}
  {{- $class := $claim.storageClassName | default "" }}
  {{- if or (ne (include "usher.bytes" $size) (include "usher.bytes" $nodes.storage.size)) (ne $class $nodes.storage.className) }}
    {{- fail (printf "nodes.storage cannot change while the StatefulSet exists, which has size %s and className %q: see \"Grow the volumes\" %s" $size $class $guide) }}
  {{- end }}

  {{- $node := first $set.spec.template.spec.containers }}
  {{- $voters := regexFind "--voters=[0-9]+" (join " " $node.args) | trimPrefix "--voters=" | default 3 }}
  {{- if and $volumes (ne (int $voters) (int $nodes.voters)) }}
    {{- fail (printf "nodes.voters was fixed at %v when the cluster was bootstrapped" $voters) }}
  {{- end }}

  {{- /* A removed node exits, so one that is ready is still a member. While all are stopped, any volume may be a member's. */}}
  {{- $before := regexFind "--join=[^ ]+" (join " " $node.args) | splitList "," | len }}
  {{- range untilStep (int $nodes.replicas) $before 1 }}
    {{- $pod := printf "%s-%d" $name . }}
    {{- $member := and (not $set.spec.replicas) (has (printf "data-%s" $pod) $volumes) }}
    {{- range dig "status" "conditions" list (lookup "v1" "Pod" $namespace $pod) }}
      {{- $member = or $member (and (eq .type "Ready") (eq .status "True")) }}
    {{- end }}
    {{- if $member }}
      {{- fail (printf "%s is still a member of the cluster, and groups could lose their majority with it: see \"Remove nodes\" %s" $pod $guide) }}
    {{- end }}
  {{- end }}

  {{- if .Values.gateways.enabled }}
    {{- with lookup "apps/v1" "Deployment" $namespace (printf "%s-gateway" $name) }}
      {{- $image := (first .spec.template.spec.containers).image }}
      {{- if and (ne $node.image (include "usher.image" $)) (ne $image (include "usher.gatewayImage" $)) }}
        {{- fail (printf "gateways must not be newer than the nodes: upgrade with --set gateways.image=%s, and again without it when all nodes are ready" $image) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $restorePod := lookup "v1" "Pod" $namespace (printf "%s-restore" $name) }}
{{- if .Values.restore.enabled }}
  {{- /* Nodes with old data would form the old cluster beside the restored one. */}}
  {{- if and $volumes (not $restorePod) }}
    {{- fail (printf "a restore needs new volumes, but these exist: %s. See \"Restore a backup\" %s" (join ", " $volumes) $guide) }}
  {{- end }}
{{- else if and $restorePod (ne (dig "status" "phase" "" $restorePod) "Succeeded") }}
  {{- fail (printf "the pod %s-restore has not succeeded, so the nodes would start without the backup's data: wait for it, or delete it and the volume data-%s-0" $name $name) }}
{{- end }}
