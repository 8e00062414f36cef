# Nine nodes that all store queues and caches, while only three vote on locks. Choose this overlay before the first start,
# which fixes the number of data groups.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

replicas:
  - name: holdfast
    count: 9

patches:
  - path: settings.yaml
    target:
      kind: ConfigMap
      name: holdfast
