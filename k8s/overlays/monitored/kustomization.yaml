# Three nodes, monitored through the Prometheus operator, whose CRDs must be installed.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

components:
  - ../../components/monitoring
