# Generated from deploy/helm/usher/templates/gateway/deployment.yaml by deploy/helm/generate.
# Gateways in front of the nodes. They have a directory of their own, because they are optional, and are upgraded
# after the nodes. See docs/operations/kubernetes.md for installation.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: usher-gateway
  labels:
    app.kubernetes.io/name: usher-gateway
spec:
  # No replicas: autoscaler.yaml sets them, and a number here would reset them with every kubectl apply.
  strategy:
    type: RollingUpdate
    # The clients of a stopped gateway need room on the others.
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 10%
  minReadySeconds: 10
  selector:
    matchLabels:
      app.kubernetes.io/name: usher-gateway
  template:
    metadata:
      labels:
        app.kubernetes.io/name: usher-gateway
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
      # Calls in flight get 15 s.
      terminationGracePeriodSeconds: 30
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: usher-gateway
      containers:
        - name: gateway
          # The nodes' image, and never a newer one.
          image: ghcr.io/usherhq/usher:0.1.0
          args:
            - gateway
            # Each node by its own name: through the Service usher, one gateway's connections would reach several nodes.
            - --upstream=http://usher-0.usher-peers:8080,http://usher-1.usher-peers:8080,http://usher-2.usher-peers:8080
            - --key-file=/key/gateway.key
            - --listen=:8080
            # Your ingress terminates TLS. Add its network with --trusted-proxy, so that limits count each buyer's address.
            - --https-by-proxy
            - --monitor-listen=:9091
            - --log-format=json
          env:
            # Below the container limit, to leave room for the kernel's socket buffers.
            - name: GOMEMLIMIT
              value: 2048MiB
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
          imagePullPolicy: IfNotPresent
          resources:
            limits:
              memory: 3Gi
            requests:
              cpu: "2"
              memory: 3Gi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: key
              mountPath: /key
              readOnly: true
      volumes:
        - name: key
          secret:
            secretName: usher-gateway
            defaultMode: 0440
