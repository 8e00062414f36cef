# Three nodes that require API keys and TLS, scraped with a dedicated key (see k8s/README.md, "Monitoring").
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

components:
  - ../../components/monitoring
  - ../../components/secure
