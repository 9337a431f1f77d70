{{- if .Values.gateways.enabled }}
{{- $name := printf "%s-gateway" (include "usher.name" .) }}
{{- $gateways := .Values.gateways }}
{{- $tls := .Values.nodes.tls.existingSecret -}}
# Gateways in front of the nodes. They have a directory of their own, because they are optional, and are upgraded
# after the nodes. See docs/operations/kubernetes.md for installation.
apiVersion: apps/v1
kind: Deployment
{{ include "usher.metadata" (dict "root" . "name" $name) }}
spec:
  {{- if $gateways.autoscaling.enabled }}
  # No replicas: autoscaler.yaml sets them, and a number here would reset them with every kubectl apply.
  {{- else }}
  replicas: {{ $gateways.replicas }}
  {{- end }}
  strategy:
    type: RollingUpdate
    # The clients of a stopped gateway need room on the others.
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 10%
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  template:
    {{- include "usher.podMetadata" (list . $gateways $name) | nindent 4 }}
    spec:
      {{- include "usher.podSpec" (list . $gateways) | nindent 6 }}
      # Calls in flight get 15 s.
      terminationGracePeriodSeconds: 30
      affinity:
        {{- with $gateways.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (dig "affinity" "podAntiAffinity" "" $gateways) }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: {{ $name }}
        {{- end }}
      containers:
        - name: gateway
          # The nodes' image, and never a newer one.
          image: {{ include "usher.gatewayImage" . }}
          args:
            - gateway
            # Each node by its own name: through the Service {{ include "usher.name" . }}, one gateway's connections would reach several nodes.
            - --upstream={{ include "usher.addresses" (list . (ternary "https://" "http://" (ne $tls "")) 8080) }}
            {{- if $tls }}
            - --upstream-ca=/upstream/ca.crt
            {{- end }}
            - --key-file=/key/gateway.key
            - --listen=:8080
            # Your ingress terminates TLS. Add its network with --trusted-proxy, so that limits count each buyer's address.
            - --https-by-proxy
            {{- range .Values.trustedProxies }}
            - {{ printf "--trusted-proxy=%s" . | quote }}
            {{- end }}
            - --monitor-listen=:9091
            - --log-format=json
            {{- range $gateways.extraArgs }}
            - {{ quote . }}
            {{- end }}
          {{- with $gateways.extraEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          {{- $limit := include "usher.memoryLimit" (list $gateways 2 3) }}
          {{- if or $limit $gateways.extraEnv }}
          env:
            {{- with $limit }}
            # Below the container limit, to leave room for the kernel's socket buffers.
            - name: GOMEMLIMIT
              value: {{ . }}
            {{- end }}
            {{- with $gateways.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
          ports:
            - name: api
              containerPort: 8080
            - name: ops
              containerPort: 9091
          livenessProbe:
            httpGet:
              path: /livez
              port: ops
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          # A gateway stays ready when it loses the nodes, because it still serves maps and positions.
          readinessProbe:
            httpGet:
              path: /readyz
              port: ops
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 5
          lifecycle:
            preStop:
              # Lets traffic move elsewhere before the gateway stops listening. Requires Kubernetes 1.30 or newer.
              sleep:
                seconds: 5
          {{- include "usher.container" (list . $gateways) | nindent 10 }}
          volumeMounts:
            - name: key
              mountPath: /key
              readOnly: true
            {{- if $tls }}
            - name: upstream
              mountPath: /upstream
              readOnly: true
            {{- end }}
            {{- with $gateways.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: key
          secret:
            secretName: {{ include "usher.gatewaySecret" . | toYaml }}
            defaultMode: 0440
        {{- if $tls }}
        # Only the CA: gateways face the public, and must not have the nodes' private key.
        - name: upstream
          secret:
            secretName: {{ quote $tls }}
            defaultMode: 0440
            items:
              - {key: ca.crt, path: ca.crt}
        {{- end }}
        {{- with $gateways.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
