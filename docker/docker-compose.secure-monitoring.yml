# Gives Prometheus its own API key. With the nodes of docker-compose.secure.yml running:
#
#   HOLDFAST_URL=http://127.0.0.1:8081 HOLDFAST_KEY=$(cat docker/secrets/admin-key) \
#     ./holdfast keys create prometheus metrics >docker/secrets/prometheus-key
#   chmod 644 docker/secrets/prometheus-key
#   docker compose -f compose.yaml -f docker/docker-compose.secure.yml \
#     -f docker/docker-compose.monitoring.yml -f docker/docker-compose.secure-monitoring.yml up -d

services:
  prometheus:
    command:
      - --config.file=/etc/prometheus/secure.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=7d
    secrets: [prometheus-key]

secrets:
  prometheus-key: {file: docker/secrets/prometheus-key}
