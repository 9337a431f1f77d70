# Generated from deploy/helm/usher/templates/disruption.yaml by deploy/helm/generate.
# Drain Kubernetes nodes one at a time, because a majority of each group's voters must stay up.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: usher
  labels:
    app.kubernetes.io/name: usher
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: usher
