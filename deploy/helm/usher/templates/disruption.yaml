{{- $name := include "usher.name" . -}}
# Drain Kubernetes nodes one at a time, because a majority of each group's voters must stay up.
apiVersion: policy/v1
kind: PodDisruptionBudget
{{ include "usher.metadata" (dict "root" . "name" $name) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
