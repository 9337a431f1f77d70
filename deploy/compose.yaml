# A three-node cluster and two gateways on one machine, for experiments. They are reachable only from this machine. From
# the repository's root:
#
#   docker compose -f deploy/compose.yaml up --build
#
# Callers need a key. Create one inside a container, where commands need none:
#
#   docker compose -f deploy/compose.yaml exec -T usher-1 /usher key create --name ops --role admin --json > ops.key
#
# Any node serves the API: http://127.0.0.1:8081, :8082 and :8083; operations on :9091, :9092, :9093. So do the gateways,
# on :8091 and :8092, with probes and metrics on :9191 and :9192. Kill any of them, and the others keep running:
#
#   docker compose -f deploy/compose.yaml kill usher-1
#
# Two one-off services create a CA and the nodes' certificates, keeping any that are still valid. Here all nodes share
# one key directory. On separate machines, give each node only its own key.
#
# Nothing is backed up. deploy/README.md lists the variables for a continuous backup.
name: usher

x-base: &base
  image: usher:local
  build:
    context: ..
    dockerfile: deploy/Containerfile
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

x-node: &node
  <<: *base
  command:
    - serve
    - --data=/data
    - --listen=:8080
    # There is no TLS, so the ports below are published only on loopback.
    - --https-by-proxy
    - --admin-listen=:9090
    - --raft-listen=:7000
    - --bootstrap-expect=3
    - --join=usher-1:7000,usher-2:7000,usher-3:7000
    - --peer-ca=/certs/ca.pem
  depends_on:
    cert-nodes:
      condition: service_completed_successfully
  ulimits:
    nofile: 131072
  stop_grace_period: 60s
  # A node that stops because of corrupt data stays down after a few restarts: check its log.
  restart: "on-failure:5"

# At the first start, the gateways restart until usher-1 has written their key.
x-gateway: &gateway
  <<: *base
  command:
    - gateway
    - --upstream=http://usher-1:8080,http://usher-2:8080,http://usher-3:8080
    - --listen=:8080
    - --https-by-proxy
    - --key-file=/keys/gateway.key
    - --monitor-listen=:9091
  volumes:
    - keys:/keys:ro
  depends_on: [usher-1]
  ulimits:
    nofile: 131072
  stop_grace_period: 30s
  restart: on-failure

services:
  cert-ca:
    <<: *base
    command: [cert, ca, --dir=/ca, --keep]
    network_mode: none
    volumes:
      - ca:/ca

  cert-nodes:
    <<: *base
    command: [cert, node, usher-1, usher-2, usher-3, --ca=/ca/ca.pem, --dir=/certs, --keep]
    network_mode: none
    volumes:
      - ca:/ca:ro
      - certs:/certs
    depends_on:
      cert-ca:
        condition: service_completed_successfully

  usher-1:
    <<: *node
    environment:
      USHER_NODE_ID: usher-1
      USHER_RAFT_ADVERTISE: usher-1:7000
      USHER_PEER_CERT: /certs/usher-1.pem
      USHER_PEER_KEY: /certs/usher-1-key.pem
      USHER_GATEWAY_KEY_OUT: /keys/gateway.key
    ports:
      - "127.0.0.1:8081:8080"
      - "127.0.0.1:9091:9090"
    volumes:
      - data-1:/data
      - keys:/keys
      - certs:/certs:ro

  usher-2:
    <<: *node
    environment:
      USHER_NODE_ID: usher-2
      USHER_RAFT_ADVERTISE: usher-2:7000
      USHER_PEER_CERT: /certs/usher-2.pem
      USHER_PEER_KEY: /certs/usher-2-key.pem
    ports:
      - "127.0.0.1:8082:8080"
      - "127.0.0.1:9092:9090"
    volumes:
      - data-2:/data
      - certs:/certs:ro

  usher-3:
    <<: *node
    environment:
      USHER_NODE_ID: usher-3
      USHER_RAFT_ADVERTISE: usher-3:7000
      USHER_PEER_CERT: /certs/usher-3.pem
      USHER_PEER_KEY: /certs/usher-3-key.pem
    ports:
      - "127.0.0.1:8083:8080"
      - "127.0.0.1:9093:9090"
    volumes:
      - data-3:/data
      - certs:/certs:ro

  gateway-1:
    <<: *gateway
    ports:
      - "127.0.0.1:8091:8080"
      - "127.0.0.1:9191:9091"

  gateway-2:
    <<: *gateway
    ports:
      - "127.0.0.1:8092:8080"
      - "127.0.0.1:9192:9091"

volumes:
  ca:
  certs:
  keys:
  data-1:
  data-2:
  data-3:
