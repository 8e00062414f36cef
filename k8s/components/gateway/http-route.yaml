apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  parentRefs:
    - name: public
      namespace: gateway
  hostnames: [holdfast.example.org]
  rules:
    - matches:
        - path:
            type: PathPrefix
            value: /
      # No timeout: the node itself limits long polls to 60 s, and event streams stay open indefinitely.
      timeouts:
        request: 0s
      backendRefs:
        - name: holdfast
          port: 8080
