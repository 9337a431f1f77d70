{{- if .Values.gateways.enabled }}
{{- $name := printf "%s-gateway" (include "usher.name" .) -}}
# Evict one gateway at a time, so that the others have room for its clients.
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "usher.metadata" (dict "root" . "name" $name) }}
spec:
  maxUnavailable: 1
  # A gateway that has never reached a node has no clients, and must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
{{- end }}
