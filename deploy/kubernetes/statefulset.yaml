# Generated from deploy/helm/usher/templates/statefulset.yaml by deploy/helm/generate.
# The nodes of an Usher cluster. A pod's name is its node id, and its volume holds the node's identity. Deleting the claim
# destroys the node: with an empty volume it rejoins as a new member, usher-0 as usher-0.2. See
# docs/operations/kubernetes.md for installation.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: usher
  labels:
    app.kubernetes.io/name: usher
spec:
  serviceName: usher-peers
  replicas: 3
  # Start all pods at once. A lone node is not ready until the others are up, so the second pod would never be started.
  podManagementPolicy: Parallel
  # An update replaces pods one at a time, each after the previous one is ready: it has caught up and is a voter. Check
  # that all pods are ready before you start an update.
  updateStrategy:
    type: RollingUpdate
  # Only a margin: some versions of Kubernetes ignore it with Parallel.
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: usher
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  template:
    metadata:
      labels:
        app.kubernetes.io/name: usher
    spec:
      automountServiceAccountToken: false
      # A Service named usher would inject variables with the same prefix as Usher's settings.
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      # Allows time to transfer leadership and finish in-flight requests.
      terminationGracePeriodSeconds: 60
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app.kubernetes.io/name: usher
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: usher
      containers:
        - name: usher
          # Use a tag that never moves, or any restart of a pod may upgrade it.
          image: ghcr.io/usherhq/usher:0.1.0
          args:
            - serve
            # A subdirectory, because the mount point belongs to root and the node sets its directory to mode 0700.
            - --data=/data/usher
            - --listen=:8080
            - --https-by-proxy
            # For probes and Prometheus. Backups and cluster operations are on the pod's 127.0.0.1:9090: kubectl exec
            # usher-0 -- /usher cluster status
            - --monitor-listen=:9091
            - --raft-listen=:7000
            - --bootstrap-expect=3
            - --join=usher-0.usher-peers:7000,usher-1.usher-peers:7000,usher-2.usher-peers:7000
            - --replace-lost
            - --peer-ca=/certs/ca.pem
            - --log-format=json
          # The continuous backup: the store's credentials, and USHER_BACKUP_TO and USHER_BACKUP_PUBLIC_KEY unless they are flags.
          envFrom:
            - secretRef:
                name: usher-backup
                optional: true
          env:
            - name: USHER_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: USHER_RAFT_ADVERTISE
              value: $(USHER_NODE_ID).usher-peers:7000
            - name: USHER_PEER_CERT
              value: /certs/$(USHER_NODE_ID).pem
            - name: USHER_PEER_KEY
              value: /certs/$(USHER_NODE_ID)-key.pem
            # Below the container limit, to leave room for non-heap memory.
            - name: GOMEMLIMIT
              value: 3072MiB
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
            failureThreshold: 120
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
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 4Gi
            requests:
              cpu: "2"
              memory: 4Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: data
              mountPath: /data
            # Mount the whole directory: a subPath mount would not be updated when the Secret changes.
            - name: certs
              mountPath: /certs
              readOnly: true
      volumes:
        - name: certs
          secret:
            secretName: usher-peers
            defaultMode: 0440
  volumeClaimTemplates:
    - metadata:
        name: data
        labels:
          app.kubernetes.io/name: usher
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
