# Three nodes and a dedicated Redis.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

components:
  - ../../components/redis
