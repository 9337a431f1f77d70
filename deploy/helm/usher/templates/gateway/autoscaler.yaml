{{- if and .Values.gateways.enabled .Values.gateways.autoscaling.enabled }}
{{- $name := printf "%s-gateway" (include "usher.name" .) }}
{{- $scaling := .Values.gateways.autoscaling -}}
# A crowd arrives faster than an autoscaler reacts, so raise minReplicas before an on-sale.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
{{ include "usher.metadata" (dict "root" . "name" $name) }}
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: {{ $name }}
  minReplicas: {{ $scaling.minReplicas }}
  maxReplicas: {{ $scaling.maxReplicas }}
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: {{ $scaling.cpuPercent }}
    {{- with $scaling.websockets }}
    # Idle websockets fill a gateway's 50,000 slots without using CPU. This needs a custom metrics API, such as
    # prometheus-adapter. Without one, remove this entry: while a metric is missing, the autoscaler only scales up.
    - type: Pods
      pods:
        metric:
          name: usher_live_connections
        target:
          type: AverageValue
          averageValue: "{{ int . }}"
    {{- end }}
  behavior:
    scaleUp:
      stabilizationWindowSeconds: 0
      policies:
        - type: Percent
          value: 400
          periodSeconds: 15
    # Slowly, because all clients of a stopped gateway reconnect.
    scaleDown:
      stabilizationWindowSeconds: 600
      policies:
        - type: Percent
          value: 10
          periodSeconds: 60
{{- end }}
