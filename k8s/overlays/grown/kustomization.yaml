# Grows a running cluster of the overlay "three" to five nodes, without restarting the existing ones. The member list still
# names the three founders; the new nodes join through them (docker/start).
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

replicas:
  - name: holdfast
    count: 5
