# Scrapes the three nodes of compose.yaml. The dashboard and the rules identify a node by the label "node" and its
# cluster by "holdfast_cluster": set both with any kind of service discovery.

global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - rules.yml

scrape_configs:
  - job_name: holdfast
    metrics_path: /actuator/prometheus
    static_configs:
      - targets: ["n1:8080", "n2:8080", "n3:8080"]
        labels:
          holdfast_cluster: holdfast
    relabel_configs:
      - source_labels: [__address__]
        regex: "([^:]+):.*"
        target_label: node
