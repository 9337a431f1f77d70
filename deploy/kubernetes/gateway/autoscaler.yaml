# Generated from deploy/helm/usher/templates/gateway/autoscaler.yaml by deploy/helm/generate.
# A crowd arrives faster than an autoscaler reacts, so raise minReplicas before an on-sale.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: usher-gateway
  labels:
    app.kubernetes.io/name: usher-gateway
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: Deployment
    name: usher-gateway
  minReplicas: 2
  maxReplicas: 100
  metrics:
    - type: Resource
      resource:
        name: cpu
        target:
          type: Utilization
          averageUtilization: 60
    # Idle websockets fill a gateway's 50,000 slots without using CPU. This needs a custom metrics API, such as
    # prometheus-adapter. Without one, remove this entry: while a metric is missing, the autoscaler only scales up.
    - type: Pods
      pods:
        metric:
          name: usher_live_connections
        target:
          type: AverageValue
          averageValue: "30000"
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
