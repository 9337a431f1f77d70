# Generated from deploy/helm/usher/templates/services.yaml by deploy/helm/generate.
# For peers: gives each pod its own name, usher-0.usher-peers and so on. This includes pods that are not ready, because
# a node must find the others to become ready.
apiVersion: v1
kind: Service
metadata:
  name: usher-peers
  labels:
    app.kubernetes.io/name: usher
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: usher
  ports:
    - name: peers
      port: 7000
      targetPort: peers
---
# For clients: any ready node.
apiVersion: v1
kind: Service
metadata:
  name: usher
  labels:
    app.kubernetes.io/name: usher
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: usher
  ports:
    - name: api
      port: 8080
      targetPort: api
