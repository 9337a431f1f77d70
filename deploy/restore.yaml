# A volume for usher-0 and a pod that restores a backup into it, while no node is running: see "Restore a backup into a
# cluster" in docs/operations/backup.md. The backup is piped in with kubectl attach.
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
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    runAsGroup: 65532
    fsGroup: 65532
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: restore
      # As in kubernetes/statefulset.yaml.
      image: registry.example/usher:v1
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
      stdin: true
      stdinOnce: true
      resources:
        requests:
          memory: 4Gi
        limits:
          memory: 4Gi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: [ALL]
      volumeMounts:
        - name: data
          mountPath: /data
  volumes:
    - name: data
      persistentVolumeClaim:
        claimName: data-usher-0
