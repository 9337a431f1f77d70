# One node, and none of the defaults that can be removed.
podSecurityContext: null
securityContext: null
nodes:
  replicas: 1
  trustCallers: true
  resources: null
  affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: []}}
  extraVolumes: [{name: backups, persistentVolumeClaim: {claimName: backups}}]
  extraVolumeMounts: [{name: backups, mountPath: /backups}]
backup: {to: "file:///backups/new"}
restore: {from: "file:///backups/old", encrypted: false}
