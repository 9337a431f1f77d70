{{- if .Values.monitoring.podMonitor.enabled }}
{{- $nodes := include "usher.name" . }}
{{- range $name := compact (list $nodes (ternary (printf "%s-gateway" $nodes) "" .Values.gateways.enabled)) }}
---
# Selects pods, because no Service has the port of the metrics.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
{{ include "usher.metadata" (dict "root" $ "name" $name "labels" $.Values.monitoring.labels) }}
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  podMetricsEndpoints:
    - port: ops
      path: /metrics
      interval: {{ $.Values.monitoring.podMonitor.interval }}
      relabelings:
        # The alerts take a job for one cluster, or for its gateways.
        - action: replace
          targetLabel: job
          replacement: {{ $.Release.Namespace }}/{{ $name }}
        # Unlike its address, a node's name survives a restart.
        - action: replace
          targetLabel: instance
          sourceLabels: [__meta_kubernetes_pod_name]
{{- end }}
{{- end }}
