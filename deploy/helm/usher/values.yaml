# docs/operations/kubernetes.md is the guide. Secrets are never values: create them first, and name them here.
# NAME below is the name of the StatefulSet.

# Replaces NAME, which is the release's name, followed by -usher unless it contains that word. Fixed after the
# installation, because pods, volumes and certificates are named after it.
fullnameOverride: ""
# Labels for all objects, except the pods of nodes and gateways and the nodes' volumes.
commonLabels: {}

image:
  repository: ghcr.io/usherhq/usher
  # Default: the chart's appVersion. Use a tag that never moves, or any restart of a pod may upgrade it.
  tag: ""
  # sha256:…, which wins over the tag.
  digest: ""
  pullPolicy: IfNotPresent
  # Names of Secrets.
  pullSecrets: []

# Networks of your ingress or load balancer, such as 10.0.0.0/16. Without them, guests are refused.
# Behind a load balancer of Google, add its frontend address: see "Cloud load balancers" in docs/operations/server.md.
trustedProxies: []

# For the nodes and the restore, such as for a cloud role that may use the backup's bucket. Usher does not call Kubernetes.
serviceAccount:
  create: false
  # Default: NAME if it is created, otherwise the namespace's default account.
  name: ""
  annotations: {}

# For all pods. These meet the restricted Pod Security Standard. Where the platform assigns IDs, set the three to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

nodes:
  # At least as many as voters, or 1 for a trial. Remove nodes from the cluster before you lower this.
  replicas: 3
  # Voters per group: 3 or 5. Fixed after the installation.
  voters: 3
  # Stops all nodes, and keeps their volumes.
  stopped: false
  # An update leaves the pods below this number as they are.
  partition: 0
  # Gives callers without a key full access, for any holder. Only if nothing but your own authenticating proxy can reach the
  # nodes: see networkPolicy.apiFrom.
  trustCallers: false
  peers:
    # Has ca.pem, and POD.pem and POD-key.pem for each pod, as `usher cert node` writes them. Default: NAME-peers.
    existingSecret: ""
  tls:
    # Of type kubernetes.io/tls. With it the nodes serve HTTPS; without, your ingress must terminate TLS. Gateways need a
    # certificate for POD.NAME-peers, Traefik one for NAME.NAMESPACE.svc, and both its CA in ca.crt.
    existingSecret: ""
  files:
    # Mounted at /secrets, for flags such as --stripe-key-file.
    existingSecret: ""
  # Kubernetes does not let a StatefulSet change these. The guide shows how to grow the volumes.
  storage:
    size: 20Gi
    # Default: the cluster's default class. The disk must honor fsync.
    className: ""
  # GOMEMLIMIT is three quarters of the memory limit, unless extraEnv sets it.
  resources:
    requests:
      cpu: "2"
      memory: 4Gi
    limits:
      memory: 4Gi
  # How long a node may take to read its snapshots and logs before it is restarted.
  startupSeconds: 600
  service:
    type: ClusterIP
    port: 8080
    # Local keeps the clients' addresses, and Cluster hides them. Default: Local for a LoadBalancer, Cluster for a NodePort.
    externalTrafficPolicy: ""
    annotations: {}
  # For staff and backends, and for buyers if there are no gateways.
  ingress:
    enabled: false
    host: ""
    className: ""
    # Of type kubernetes.io/tls. Leave it out only if the ingress has a certificate from elsewhere.
    tlsSecret: ""
    annotations: {}
  # Flags of `usher serve`, such as --payments=stripe.
  extraArgs: []
  # As in a container and a pod. The restore gets these four too.
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  podLabels: {}
  podAnnotations: {}
  # required: one node per machine. preferred: nodes may share a machine, and then fail together.
  antiAffinity: required
  # As in a pod. A podAntiAffinity here replaces the chart's.
  affinity: {}
  nodeSelector: {}
  tolerations: []
  topologySpreadConstraints: []
  priorityClassName: ""

gateways:
  enabled: false
  # A whole image reference, to keep the gateways on the old release while the nodes are upgraded. Default: the nodes' image.
  image: ""
  key:
    # Has gateway.key, a key with the role gateway. Default: NAME-gateway.
    existingSecret: ""
  # Only without autoscaling.
  replicas: 2
  autoscaling:
    # Needs metrics-server.
    enabled: true
    # A crowd arrives faster than an autoscaler reacts, so raise this before an on-sale.
    minReplicas: 2
    maxReplicas: 100
    # Of the CPU request.
    cpuPercent: 60
    # Per gateway, such as 30000; 0 ignores them. Needs a custom metrics API that has usher_live_connections.
    websockets: 0
  # GOMEMLIMIT is two thirds of the memory limit, unless extraEnv sets it.
  resources:
    requests:
      cpu: "2"
      memory: 3Gi
    limits:
      memory: 3Gi
  # The rest is as for the nodes.
  service:
    type: ClusterIP
    port: 8080
    externalTrafficPolicy: ""
    annotations: {}
  ingress:
    enabled: false
    host: ""
    className: ""
    tlsSecret: ""
    annotations: {}
  # Flags of `usher gateway`.
  extraArgs: []
  extraEnv: []
  extraEnvFrom: []
  extraVolumes: []
  extraVolumeMounts: []
  podLabels: {}
  podAnnotations: {}
  affinity: {}
  nodeSelector: {}
  tolerations: []
  topologySpreadConstraints: []
  priorityClassName: ""

# The continuous backup: see docs/operations/backup.md.
backup:
  # Such as s3://BUCKET/PREFIX?region=eu-west-1. Each cluster needs its own, also a restored one.
  to: ""
  # Public keys of age. The nodes refuse to begin an s3:// backup without one.
  publicKeys: []
  # Allows that all the same. Whoever can read the store then has all data.
  plaintext: false
  # Such as 7d and 6h, which are the defaults.
  retention: ""
  snapshotInterval: ""
  # Variables for the nodes and the restore, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Default: NAME-backup, if it
  # exists.
  existingSecret: ""

# Instead of the nodes, runs a pod that restores a backup into the first node's volume.
restore:
  enabled: false
  # The location of a continuous backup. Default: a backup file, which you pipe in with kubectl attach.
  from: ""
  # An RFC 3339 time. Default: the latest cut.
  at: ""
  # Whether the continuous backup needs an identity file, which you pipe in with kubectl attach.
  encrypted: true
  # Flags of `usher restore`, such as --allow-partial. Without --replace, the result is an isolated copy.
  extraArgs: []

networkPolicy:
  enabled: true
  # Who may reach the nodes' API besides the gateways, as in a policy's from. Default: all.
  apiFrom: []
  # Who may read metrics. Default: all pods of the cluster.
  metricsFrom: []
  # Egress rules for gateways besides the nodes and DNS, such as for a trace collector.
  gatewayEgress: []

monitoring:
  # Labels for the PodMonitors and the PrometheusRule, by which your Prometheus selects them.
  labels: {}
  # These two need the Prometheus Operator.
  podMonitor:
    enabled: false
    interval: 15s
  alerts:
    enabled: false
    # Labels for each alert, such as a severity.
    labels: {}
    # Names of alerts to leave out.
    disabled: []
  # A ConfigMap for Grafana's sidecar. It shows all clusters, so enable it in one release only.
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
    annotations: {}
