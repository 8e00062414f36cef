# The defaults of chart 0.1.0, which "helm upgrade --reuse-values" passes to newer templates.
image:
  repository: holdfast
  tag: latest
  digest: ""
  pullSecrets: []
founders: 3
replicas: 3
settings: {}
storage:
  size: 5Gi
  className: ""
resources: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
secure:
  enabled: false
  keysSecret: holdfast-keys
  tlsSecret: holdfast-tls
anyUser: false
monitoring:
  enabled: false
  labels: {}
ingress:
  enabled: false
  className: nginx
  host: holdfast.example.org
  tlsSecret: holdfast-public-tls
gateway:
  enabled: false
  name: public
  namespace: gateway
  host: holdfast.example.org
backup:
  enabled: false
  schedule: "17 2 * * *"
  keep: 7
  storage:
    size: 20Gi
    className: ""
  keySecret: holdfast-backup
