# Three nodes that require API keys and TLS, with a nightly backup.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

components:
  - ../../components/backup
  - ../../components/secure
