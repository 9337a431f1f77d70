{{- if .Values.networkPolicy.enabled }}
{{- $name := include "usher.name" . -}}
# Controls who may connect to the nodes, if the cluster's network enforces policies. The operations listener needs no
# rule: it is on the pod's loopback, where kubectl exec and kubectl port-forward reach it. Probes come from the pod's
# host, which no policy blocks.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "usher.metadata" (dict "root" . "name" $name) }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: peers
      from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ $name }}
    {{- include "usher.metricsRule" . | nindent 4 }}
    {{- with .Values.networkPolicy.apiFrom }}
    - ports:
        - port: api
      from:
        {{- toYaml . | nindent 8 }}
        {{- if $.Values.gateways.enabled }}
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ $name }}-gateway
        {{- end }}
    {{- else }}
    # Open to all, because your proxy may be outside the cluster. If it is inside, name it here, for
    # example with from:
    #     - namespaceSelector:
    #         matchLabels:
    #           kubernetes.io/metadata.name: ingress-nginx
    # Then also name the gateways, whose pods have the label app.kubernetes.io/name: {{ $name }}-gateway.
    - ports:
        - port: api
    {{- end }}
{{- end }}
