# Three local nodes on 127.0.0.1:8081, 8082 and 8083:
#
#   docker compose up -d
#   docker compose down      (-v deletes the data as well)
#
# See docs/operate/deploy.md for settings, and for the optional files in docker/, whose paths are relative to this file.

x-node: &node
  image: holdfast
  restart: unless-stopped
  # Longer than the server needs to transfer leadership and finish requests in progress.
  stop_grace_period: 60s
  mem_limit: 768m
  # Only /data and /tmp are writable; native libraries are unpacked to /tmp and loaded from there.
  read_only: true
  tmpfs: ["/tmp:exec"]
  cap_drop: ["ALL"]
  security_opt: ["no-new-privileges:true"]
  healthcheck:
    test: ["CMD", "bin/healthy"]
    interval: 3s
    timeout: 3s
    retries: 5
    start_period: 60s

# n1 builds or pulls the image for all nodes: concurrent builds of one tag fail with the containerd image store.
# docker-compose 1.29 ignores pull_policy and may begin with any node. It also ignores !reset, so there every node can build.
x-node-without-build: &node-without-build
  <<: [*node, !reset {build: {context: .}}]
  pull_policy: never

x-environment: &environment
  # NODE/PEER_HOST:PEER_PORT/CLIENT_URL. Nodes reach one another by their names on the Compose network; the client URL
  # is the published one, because a redirect has to work from outside.
  HOLDFAST_CLUSTER_MEMBERS: "\
    n1/n1:7080/http://127.0.0.1:${HOLDFAST_PORT_1:-8081}|http://n1:8080,\
    n2/n2:7080/http://127.0.0.1:${HOLDFAST_PORT_2:-8082}|http://n2:8080,\
    n3/n3:7080/http://127.0.0.1:${HOLDFAST_PORT_3:-8083}|http://n3:8080"
  HOLDFAST_CLUSTER_NAME: ${HOLDFAST_CLUSTER_NAME:-holdfast}
  HOLDFAST_ROUTING: ${HOLDFAST_ROUTING:-redirect}
  # Authentication is off because the ports are published on loopback only; docker/docker-compose.secure.yml turns it on.
  HOLDFAST_SECURITY_TRUSTED_NETWORK: "true"
  HOLDFAST_REQUEST_TIMEOUT: ${HOLDFAST_REQUEST_TIMEOUT:-10s}
  HOLDFAST_RAFT_ELECTION_TIMEOUT_MIN: ${HOLDFAST_RAFT_ELECTION_TIMEOUT_MIN:-500ms}
  HOLDFAST_RAFT_ELECTION_TIMEOUT_MAX: ${HOLDFAST_RAFT_ELECTION_TIMEOUT_MAX:-1s}
  HOLDFAST_JAVA_OPTS: ${HOLDFAST_JAVA_OPTS:-}
  # Passed on only if they are set.
  HOLDFAST_SECURITY_AUTHENTICATION:
  HOLDFAST_SECURITY_CLUSTER_SECRET:
  HOLDFAST_SECURITY_ADMIN_KEY:
  LOGGING_LEVEL_IO_HOLDFAST_HEARTBEAT:

services:
  n1:
    <<: *node
    build:
      context: .
    environment:
      <<: *environment
      HOLDFAST_NODE_ID: n1
    ports: ["127.0.0.1:${HOLDFAST_PORT_1:-8081}:8080"]
    volumes: ["n1-data:/data"]

  n2:
    <<: *node-without-build
    environment:
      <<: *environment
      HOLDFAST_NODE_ID: n2
    ports: ["127.0.0.1:${HOLDFAST_PORT_2:-8082}:8080"]
    volumes: ["n2-data:/data"]

  n3:
    <<: *node-without-build
    environment:
      <<: *environment
      HOLDFAST_NODE_ID: n3
    ports: ["127.0.0.1:${HOLDFAST_PORT_3:-8083}:8080"]
    volumes: ["n3-data:/data"]

volumes:
  n1-data:
  n2-data:
  n3-data:
