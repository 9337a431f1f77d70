{{- if and .Values.gateways.enabled .Values.networkPolicy.enabled }}
{{- $name := printf "%s-gateway" (include "usher.name" .) -}}
# Gateways face the public, so they may connect only to the nodes' API and to DNS.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "usher.metadata" (dict "root" . "name" $name) }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  policyTypes: [Ingress, Egress]
  ingress:
    - ports:
        - port: api
    {{- include "usher.metricsRule" . | nindent 4 }}
  egress:
    - ports:
        - port: 8080
      to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ include "usher.name" . }}
    # To any address, because some clusters have their DNS cache on the host.
    - ports:
        - {port: 53, protocol: UDP}
        - {port: 53, protocol: TCP}
    {{- with .Values.networkPolicy.gatewayEgress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end }}
