{{/* The ways in which clients reach nodes or gateways. Each takes the root, their values and their name. */}}

{{- define "usher.service" -}}
{{- $root := index . 0 }}{{ $service := (index . 1).service }}{{ $name := index . 2 -}}
apiVersion: v1
kind: Service
{{ include "usher.metadata" (dict "root" $root "name" $name "annotations" $service.annotations) }}
spec:
  type: {{ $service.type }}
  selector:
    app.kubernetes.io/name: {{ $name }}
  ports:
    - name: api
      port: {{ $service.port }}
      targetPort: api
{{- end }}

{{- define "usher.ingress" -}}
{{- $root := index . 0 }}{{ $ingress := (index . 1).ingress }}{{ $name := index . 2 -}}
apiVersion: networking.k8s.io/v1
kind: Ingress
{{ include "usher.metadata" (dict "root" $root "name" $name "annotations" $ingress.annotations) }}
spec:
  {{- with $ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with $ingress.tlsSecret }}
  tls:
    - hosts: [{{ quote $ingress.host }}]
      secretName: {{ quote . }}
  {{- end }}
  rules:
    - host: {{ quote $ingress.host }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}
                port:
                  name: api
{{- end }}

{{/* The rule of a NetworkPolicy for Prometheus. Takes the root. */}}
{{- define "usher.metricsRule" -}}
# Metrics contain no names. Prometheus may be in any namespace.
- ports:
    - port: ops
  from:
    {{- .Values.networkPolicy.metricsFrom | default (list (dict "namespaceSelector" dict)) | toYaml | nindent 4 }}
{{- end }}
