apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - services.yaml
  - statefulset.yaml
  - disruption-budget.yaml
  - network-policy.yaml

configMapGenerator:
  # A change here renames the ConfigMap, which triggers a rolling restart.
  - name: holdfast
    literals:
      # NODE/PEER_HOST:PEER_PORT/CLIENT_URL. Nodes are named after their pods; the short names resolve in the namespace.
      - "HOLDFAST_CLUSTER_MEMBERS=\
        holdfast-0/holdfast-0.holdfast-peers:7080/http://holdfast-0.holdfast-peers:8080,\
        holdfast-1/holdfast-1.holdfast-peers:7080/http://holdfast-1.holdfast-peers:8080,\
        holdfast-2/holdfast-2.holdfast-peers:7080/http://holdfast-2.holdfast-peers:8080"
      # Founders with empty volumes join the cluster of these pods, if they exist, instead of forming a second one.
      - HOLDFAST_CLUSTER_DISCOVER=holdfast-3.holdfast-peers:7080,holdfast-4.holdfast-peers:7080
      # External clients cannot follow a redirect to a pod, so followers forward requests instead.
      - HOLDFAST_ROUTING=forward
      # Every client that the network policy admits has full access, unless the component "secure" turns authentication on.
      - HOLDFAST_SECURITY_TRUSTED_NETWORK=true

# The image that the top-level Dockerfile builds: put your registry's name here, or in an overlay.
images:
  - name: holdfast
    newName: holdfast
    newTag: latest
