# prometheus.yml for nodes that require an API key (docker-compose.secure-monitoring.yml).

global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rules.yml

scrape_configs:
  - job_name: holdfast
    metrics_path: /actuator/prometheus
    authorization:
      credentials_file: /run/secrets/prometheus-key
    static_configs:
      - targets: ["n1:8080", "n2:8080", "n3:8080"]
        labels:
          holdfast_cluster: holdfast
    relabel_configs:
      - source_labels: [__address__]
        regex: "([^:]+):.*"
        target_label: node
