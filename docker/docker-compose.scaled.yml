# Adds any number of nodes to compose.yaml; they join automatically:
#
#   docker compose -f compose.yaml -f docker/docker-compose.scaled.yml up -d --scale node=2
#   curl -s http://127.0.0.1:8081/api/v1/cluster
#
# A node is named after its container's short id, as shown by "docker ps", and keeps that name across restarts. A container
# that is recreated, after a change of image or settings, joins as a new node. Remove a node from the cluster before you
# delete its container: docs/operate/nodes.md. These nodes publish no ports; n1, n2 and n3 forward requests to them.

x-forward: &forward
  HOLDFAST_ROUTING: forward

services:
  n1:
    environment: *forward
  n2:
    environment: *forward
  n3:
    environment: *forward

  node:
    image: holdfast
    pull_policy: never
    depends_on: [n1, n2, n3]
    environment:
      # The founding members. A node that is not listed joins through them (docker/start).
      HOLDFAST_CLUSTER_MEMBERS: "n1/n1:7080/http://n1:8080,n2/n2:7080/http://n2:8080,n3/n3:7080/http://n3:8080"
      HOLDFAST_CLUSTER_NAME: ${HOLDFAST_CLUSTER_NAME:-holdfast}
      HOLDFAST_ROUTING: forward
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
    restart: unless-stopped
    stop_grace_period: 60s
    mem_limit: 768m
    # The image declares /data as a volume, so each container gets its own.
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
