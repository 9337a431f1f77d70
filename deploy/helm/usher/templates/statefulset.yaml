{{- $name := include "usher.name" . }}
{{- $nodes := .Values.nodes -}}
# The nodes of an Usher cluster. A pod's name is its node id, and its volume holds the node's identity. Deleting the claim
# destroys the node: with an empty volume it rejoins as a new member, {{ $name }}-0 as {{ $name }}-0.2. See
# docs/operations/kubernetes.md for installation.
apiVersion: apps/v1
kind: StatefulSet
{{ include "usher.metadata" (dict "root" . "name" $name) }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ ternary 0 $nodes.replicas (or $nodes.stopped .Values.restore.enabled) }}
  # Start all pods at once. A lone node is not ready until the others are up, so the second pod would never be started.
  podManagementPolicy: Parallel
  # An update replaces pods one at a time, each after the previous one is ready: it has caught up and is a voter. Check
  # that all pods are ready before you start an update.
  updateStrategy:
    type: RollingUpdate
    {{- with $nodes.partition }}
    rollingUpdate:
      partition: {{ . }}
    {{- end }}
  # Only a margin: some versions of Kubernetes ignore it with Parallel.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: {{ $name }}
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  template:
    {{- include "usher.podMetadata" (list . $nodes $name) | nindent 4 }}
    spec:
      {{- with include "usher.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      {{- include "usher.podSpec" (list . $nodes) | nindent 6 }}
      # Allows time to transfer leadership and finish in-flight requests.
      terminationGracePeriodSeconds: 60
      affinity:
        {{- with $nodes.affinity }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- if not (dig "affinity" "podAntiAffinity" "" $nodes) }}
        podAntiAffinity:
          {{- if eq $nodes.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: {{ $name }}
          {{- end }}
          preferredDuringSchedulingIgnoredDuringExecution:
            {{- range prepend (ternary list (list "kubernetes.io/hostname") (eq $nodes.antiAffinity "required")) "topology.kubernetes.io/zone" }}
            - weight: 100
              podAffinityTerm:
                topologyKey: {{ . }}
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: {{ $name }}
            {{- end }}
        {{- end }}
      containers:
        - name: usher
          # Use a tag that never moves, or any restart of a pod may upgrade it.
          image: {{ include "usher.image" . }}
          args:
            - serve
            # A subdirectory, because the mount point belongs to root and the node sets its directory to mode 0700.
            - --data=/data/usher
            - --listen=:8080
            {{- if $nodes.trustCallers }}
            - --trust-callers
            {{- end }}
            {{- if $nodes.tls.existingSecret }}
            - --tls-cert=/https/tls.crt
            - --tls-key=/https/tls.key
            {{- else if not $nodes.trustCallers }}
            - --https-by-proxy
            {{- end }}
            {{- range .Values.trustedProxies }}
            - {{ printf "--trusted-proxy=%s" . | quote }}
            {{- end }}
            # For probes and Prometheus. Backups and cluster operations are on the pod's 127.0.0.1:9090: kubectl exec
            # {{ $name }}-0 -- /usher cluster status
            - --monitor-listen=:9091
            - --raft-listen=:7000
            - --bootstrap-expect={{ min $nodes.replicas $nodes.voters }}
            {{- if ne (int $nodes.voters) 3 }}
            - --voters={{ $nodes.voters }}
            {{- end }}
            - --join={{ include "usher.addresses" (list . "" 7000) }}
            - --replace-lost
            - --peer-ca=/certs/ca.pem
            - --log-format=json
            {{- with .Values.backup }}
            {{- range $flag, $value := dict "to" .to "public-key" (join "," .publicKeys) "plaintext" (.plaintext | default "" | toString) "retention" .retention "snapshot-interval" .snapshotInterval }}
            {{- with $value }}
            - {{ printf "--backup-%s=%s" $flag . | quote }}
            {{- end }}
            {{- end }}
            {{- end }}
            {{- range $nodes.extraArgs }}
            - {{ quote . }}
            {{- end }}
          # The continuous backup: the store's credentials, and USHER_BACKUP_TO and USHER_BACKUP_PUBLIC_KEY unless they are flags.
          {{- include "usher.envFrom" . | nindent 10 }}
          env:
            - name: USHER_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: USHER_RAFT_ADVERTISE
              value: $(USHER_NODE_ID).{{ $name }}-peers:7000
            - name: USHER_PEER_CERT
              value: /certs/$(USHER_NODE_ID).pem
            - name: USHER_PEER_KEY
              value: /certs/$(USHER_NODE_ID)-key.pem
            {{- with include "usher.memoryLimit" (list $nodes 3 4) }}
            # Below the container limit, to leave room for non-heap memory.
            - name: GOMEMLIMIT
              value: {{ . }}
            {{- end }}
            {{- with $nodes.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            - name: api
              containerPort: 8080
            - name: ops
              containerPort: 9091
            - name: peers
              containerPort: 7000
          # Startup reads the snapshot and the log, which can take minutes if they are large.
          startupProbe:
            httpGet:
              path: /livez
              port: ops
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: {{ div (add $nodes.startupSeconds 4) 5 }}
          # Generous, because the node exits by itself when its disk stalls or its data is corrupt, and a restart does
          # not restore a quorum.
          livenessProbe:
            httpGet:
              path: /livez
              port: ops
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: ops
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 3
          lifecycle:
            preStop:
              # Lets traffic move elsewhere before the node stops listening. Requires Kubernetes 1.30 or newer.
              sleep:
                seconds: 5
          {{- include "usher.container" (list . $nodes) | nindent 10 }}
          volumeMounts:
            - name: data
              mountPath: /data
            # Mount the whole directory: a subPath mount would not be updated when the Secret changes.
            {{- $secrets := dict "certs" (include "usher.peersSecret" .) "https" $nodes.tls.existingSecret "secrets" $nodes.files.existingSecret }}
            {{- range $volume, $secret := $secrets }}
            {{- if $secret }}
            - name: {{ $volume }}
              mountPath: /{{ $volume }}
              readOnly: true
            {{- end }}
            {{- end }}
            {{- with $nodes.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        {{- range $volume, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $volume }}
          secret:
            secretName: {{ toYaml $secret }}
            defaultMode: 0440
        {{- end }}
        {{- end }}
        {{- with $nodes.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- /* Immutable, so it has no labels that could change. */}}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: {{ $name }}
      spec:
        {{- include "usher.claim" . | nindent 8 }}
