# Three nodes that require API keys, with TLS for clients and mutual TLS between nodes.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

components:
  - ../../components/secure
