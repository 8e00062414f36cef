# Only the nodes can reach the Raft port; HTTP is open to the pods of this namespace. The components "ingress", "gateway"
# and "monitoring" allow more sources. For clients in other namespaces, widen the second rule in an overlay.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: holdfast
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: holdfast
      ports:
        - port: raft
        - port: http
    - from:
        - podSelector: {}
      ports:
        - port: http
