{{- $name := include "usher.name" . -}}
# For peers: gives each pod its own name, {{ $name }}-0.{{ $name }}-peers and so on. This includes pods that are not ready, because
# a node must find the others to become ready.
apiVersion: v1
kind: Service
{{ include "usher.metadata" (dict "root" . "name" (printf "%s-peers" $name) "app" $name) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: {{ $name }}
  ports:
    - name: peers
      port: 7000
      targetPort: peers
---
# For clients: any ready node.
{{ include "usher.service" (list . (include "usher.nodesFront" . | fromYaml) $name) }}
