# Generated from deploy/helm/usher/templates/gateway/disruption.yaml by deploy/helm/generate.
# Evict one gateway at a time, so that the others have room for its clients.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: usher-gateway
  labels:
    app.kubernetes.io/name: usher-gateway
spec:
  maxUnavailable: 1
  # A gateway that has never reached a node has no clients, and must not block a drain.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: usher-gateway
