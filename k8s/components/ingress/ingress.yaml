apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
  # For ingress-nginx; other controllers have equivalent settings.
  annotations:
    # A request may wait for 60 s (poll, wait), which equals the default timeout of nginx.
    nginx.ingress.kubernetes.io/proxy-read-timeout: "90"
    nginx.ingress.kubernetes.io/proxy-send-timeout: "90"
    # Events are sent as they happen.
    nginx.ingress.kubernetes.io/proxy-buffering: "off"
    # A batch of messages or entries has up to 2 MiB of payloads, and more as JSON.
    nginx.ingress.kubernetes.io/proxy-body-size: 4m
spec:
  ingressClassName: nginx
  tls:
    - hosts: [holdfast.example.org]
      secretName: holdfast-public-tls
  rules:
    - host: holdfast.example.org
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: holdfast
                port:
                  name: http
