# Five nodes. Locks tolerate the loss of two, such as a failure during a drain. Queues and caches have three replicas, and
# tolerate the loss of any two nodes only with HOLDFAST_DATA_REPLICAS=5. Choose this overlay before the first start; to grow
# a running cluster from three to five, use "grown".
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

replicas:
  - name: holdfast
    count: 5

patches:
  - path: members.yaml
    target:
      kind: ConfigMap
      name: holdfast
