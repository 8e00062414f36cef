# Three nodes that require API keys, exposed to external clients through an Ingress.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

components:
  - ../../components/ingress
  - ../../components/secure
