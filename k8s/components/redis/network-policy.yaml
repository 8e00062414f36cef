# Redis has no password, so only the nodes may connect to it. All egress is denied.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: holdfast-redis
  labels:
    app.kubernetes.io/name: holdfast-redis
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: holdfast-redis
  policyTypes: ["Ingress", "Egress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: holdfast
      ports:
        - port: redis
