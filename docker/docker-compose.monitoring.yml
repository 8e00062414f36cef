# Adds Prometheus and Grafana to compose.yaml, on loopback ports 9090 (alerts) and 3000 (dashboard). Viewing the
# dashboard needs no password; editing it needs the HOLDFAST_GRAFANA_PASSWORD of the first start.
#
#   docker compose -f compose.yaml -f docker/docker-compose.monitoring.yml up -d

services:
  prometheus:
    image: prom/prometheus:v3.5.0
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=7d
    restart: unless-stopped
    mem_limit: 512m
    read_only: true
    cap_drop: ["ALL"]
    security_opt: ["no-new-privileges:true"]
    ports: ["127.0.0.1:${HOLDFAST_PROMETHEUS_PORT:-9090}:9090"]
    volumes:
      - ./docker/prometheus:/etc/prometheus:ro
      - prometheus-data:/prometheus

  grafana:
    image: grafana/grafana:12.0.2
    # An administrator can send requests to the nodes through a data source, so the password is random unless it is set.
    entrypoint:
      - /bin/sh
      - -c
      - |
        [ -n "$$GF_SECURITY_ADMIN_PASSWORD" ] || export GF_SECURITY_ADMIN_PASSWORD="$$(cat /proc/sys/kernel/random/uuid)"
        exec /run.sh
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${HOLDFAST_GRAFANA_PASSWORD:-}
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_ANONYMOUS_ORG_ROLE: Viewer
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/holdfast/dashboards/holdfast.json
      # Grafana connects only to Prometheus.
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_NEWS_NEWS_FEED_ENABLED: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
    restart: unless-stopped
    mem_limit: 512m
    cap_drop: ["ALL"]
    security_opt: ["no-new-privileges:true"]
    ports: ["127.0.0.1:${HOLDFAST_GRAFANA_PORT:-3000}:3000"]
    volumes:
      - ./docker/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./docker/grafana/dashboards:/etc/holdfast/dashboards:ro
      - grafana-data:/var/lib/grafana

volumes:
  prometheus-data:
  grafana-data:
