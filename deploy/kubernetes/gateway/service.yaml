# Generated from deploy/helm/usher/templates/gateway/service.yaml by deploy/helm/generate.
# For buyers, through your ingress. Staff and backends use the Service usher.
apiVersion: v1
kind: Service
metadata:
  name: usher-gateway
  labels:
    app.kubernetes.io/name: usher-gateway
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: usher-gateway
  ports:
    - name: api
      port: 8080
      targetPort: api
