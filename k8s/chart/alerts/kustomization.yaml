# Lets the component "monitoring" share the rules with the chart, which can read only its own directory.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - prometheus-rule.yaml
