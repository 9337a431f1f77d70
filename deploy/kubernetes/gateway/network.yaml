# Generated from deploy/helm/usher/templates/gateway/network.yaml by deploy/helm/generate.
# Gateways face the public, so they may connect only to the nodes' API and to DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: usher-gateway
  labels:
    app.kubernetes.io/name: usher-gateway
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: usher-gateway
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: api
    # Metrics contain no names. Prometheus may be in any namespace.
    - ports:
        - port: ops
      from:
        - namespaceSelector: {}
  egress:
    - ports:
        - port: 8080
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: usher
    # To any address, because some clusters have their DNS cache on the host.
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
