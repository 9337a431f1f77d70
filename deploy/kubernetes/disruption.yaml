# Drain Kubernetes nodes one at a time, because two of the three voters must stay up.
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
