# Anything not set here keeps its value from k8s/base.

image:
  repository: holdfast
  tag: latest
  # sha256:...; takes precedence over the tag
  digest: ""
  pullSecrets: []

# How many pods form the cluster at its first start: 1, 3 or 5. Never change it later.
founders: 3
# The current number of pods. To scale up, raise only this value; new pods join automatically.
replicas: 3

# Settings of the server as environment variables, such as HOLDFAST_DATA_REPLICAS: "5"
settings: {}

storage:
  # The size of each node's volume. To change it later, patch the claims.
  size: 5Gi
  # If empty, the cluster's default storage class
  className: ""

# requests and limits, such as {limits: {memory: 2Gi}}; memory that is given for one of them applies to both
resources: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""

# API keys and TLS, from existing secrets (docs/operate/security.md)
secure:
  enabled: false
  # Must contain cluster-secret and admin-key
  keysSecret: holdfast-keys
  # Must contain tls.crt, tls.key and ca.crt
  tlsSecret: holdfast-tls

# For OpenShift and other platforms that assign user ids per namespace
anyUser: false

# A ServiceMonitor and a PrometheusRule for the Prometheus operator
monitoring:
  enabled: false
  # Labels that your Prometheus selects, such as release: prometheus
  labels: {}

# Allows an ingress or a gateway without secure.enabled; set it only if something else restricts access
publishWithoutAuthentication: false

ingress:
  enabled: false
  className: nginx
  host: holdfast.example.org
  tlsSecret: holdfast-public-tls

# With secure.enabled, requires a ConfigMap holdfast-ca with the nodes' CA certificate as ca.crt
gateway:
  enabled: false
  # The Gateway, and its namespace
  name: public
  namespace: gateway
  host: holdfast.example.org

# A backup every night (docs/operate/backup.md)
backup:
  enabled: false
  schedule: "17 2 * * *"
  keep: 7
  # Any image with sh and curl; if empty, the image in k8s/components/backup
  image: ""
  storage:
    size: 20Gi
    className: ""
  # Must contain an API key with the role admin as "key"; needed if secure.enabled
  keySecret: holdfast-backup
