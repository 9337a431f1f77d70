{{- if .Values.restore.enabled }}
{{- $name := include "usher.name" . }}
{{- $nodes := .Values.nodes }}
{{- $restore := .Values.restore -}}
# A volume for {{ $name }}-0 and a pod that restores a backup into it, while no node is running: see
# docs/operations/kubernetes.md. The backup is piped in with kubectl attach.
apiVersion: v1
kind: PersistentVolumeClaim
{{- /* The volume must outlive the restore, after which it is no longer part of the release. */}}
{{ include "usher.metadata" (dict "root" . "name" (printf "data-%s-0" $name) "app" $name "annotations" (dict "helm.sh/resource-policy" "keep")) }}
spec:
  {{- include "usher.claim" . | nindent 2 }}
---
apiVersion: v1
kind: Pod
{{ include "usher.metadata" (dict "root" . "name" (printf "%s-restore" $name) "labels" $nodes.podLabels "annotations" $nodes.podAnnotations) }}
spec:
  restartPolicy: Never
  {{- with include "usher.serviceAccount" . }}
  serviceAccountName: {{ quote . }}
  {{- end }}
  {{- include "usher.podSpec" (list . $nodes) | nindent 2 }}
  {{- /* The volume may be bound to this pod's machine or zone, so the node must be able to run there. */}}
  {{- with $nodes.affinity }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: restore
      # The nodes' image.
      image: {{ include "usher.image" . }}
      # For a continuous backup, replace --file=- with --from=URL and --identity-file=-, and attach the identity file.
      args:
        - restore
        {{- if $restore.from }}
        - {{ printf "--from=%s" $restore.from | quote }}
        {{- with $restore.at }}
        - --at={{ . }}
        {{- end }}
        {{- if $restore.encrypted }}
        - --identity-file=-
        {{- end }}
        {{- else }}
        - --file=-
        {{- end }}
        - --data=/data/usher
        {{- range $restore.extraArgs }}
        - {{ quote . }}
        {{- end }}
      # The store's credentials.
      {{- include "usher.envFrom" . | nindent 6 }}
      {{- $limit := include "usher.memoryLimit" (list $nodes 3 4) }}
      {{- with concat (ternary (list (dict "name" "GOMEMLIMIT" "value" $limit)) list (ne $limit "")) ($nodes.extraEnv | default list) }}
      env:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- if or (not $restore.from) $restore.encrypted }}
      stdin: true
      stdinOnce: true
      {{- end }}
      {{- include "usher.container" (list . $nodes) | nindent 6 }}
      volumeMounts:
        - name: data
          mountPath: /data
        {{- with $nodes.extraVolumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-{{ $name }}-0
    {{- with $nodes.extraVolumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
