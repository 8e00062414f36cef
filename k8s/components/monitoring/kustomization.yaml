# Scrape targets and alert rules for the Prometheus operator. If your Prometheus selects objects by a label (often
# "release"), add that label in an overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - service-monitor.yaml
  - ../../chart/alerts
  - network-policy.yaml
