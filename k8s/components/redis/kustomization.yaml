# Adds a Redis, which mirrors queues and can back caches. The nodes report it in /actuator/health. It is optional: neither
# the guarantees nor a node's readiness depend on it.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - redis.yaml
  - network-policy.yaml

patches:
  - path: uses-redis.yaml
    target:
      kind: ConfigMap
      name: holdfast
