# Three nodes without authentication, in a dedicated namespace; the cluster tolerates the loss of one. "secure" adds keys.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - namespace.yaml
  - ../../base
  - ../../retention
