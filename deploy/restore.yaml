# Generated from deploy/helm/usher/templates/restore.yaml by deploy/helm/generate.
# A volume for usher-0 and a pod that restores a backup into it, while no node is running: see
# docs/operations/kubernetes.md. The backup is piped in with kubectl attach.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: data-usher-0
  labels:
    app.kubernetes.io/name: usher
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 20Gi
---
apiVersion: v1
kind: Pod
metadata:
  name: usher-restore
  labels:
    app.kubernetes.io/name: usher-restore
spec:
  restartPolicy: Never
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
  containers:
    - name: restore
      # The nodes' image.
      image: ghcr.io/usherhq/usher:0.1.0
      # For a continuous backup, replace --file=- with --from=URL and --identity-file=-, and attach the identity file.
      args:
        - restore
        - --file=-
        - --data=/data/usher
      # The store's credentials.
      envFrom:
        - secretRef:
            name: usher-backup
            optional: true
      env:
        - name: GOMEMLIMIT
          value: 3072MiB
      stdin: true
      stdinOnce: true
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
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-usher-0
