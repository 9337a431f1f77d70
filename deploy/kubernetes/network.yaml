# Generated from deploy/helm/usher/templates/network.yaml by deploy/helm/generate.
# Controls who may connect to the nodes, if the cluster's network enforces policies. The operations listener needs no
# rule: it is on the pod's loopback, where kubectl exec and kubectl port-forward reach it. Probes come from the pod's
# host, which no policy blocks.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: usher
  labels:
    app.kubernetes.io/name: usher
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: usher
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: peers
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: usher
    # Metrics contain no names. Prometheus may be in any namespace.
    - ports:
        - port: ops
      from:
        - namespaceSelector: {}
    # Open to all, because your proxy may be outside the cluster. If it is inside, name it here, for
    # example with from:
    #     - namespaceSelector:
    #         matchLabels:
    #           kubernetes.io/metadata.name: ingress-nginx
    # Then also name the gateways, whose pods have the label app.kubernetes.io/name: usher-gateway.
    - ports:
        - port: api
