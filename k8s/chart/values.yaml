# Replaces "holdfast" in the names of objects and nodes. Never change it later.
fullnameOverride: ""
# For all objects; pods get the labels, too
commonLabels: {}
commonAnnotations: {}

image:
  repository: holdfast
  # If empty, the chart's appVersion
  tag: ""
  # sha256:...; takes precedence over the tag
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# How many pods form the cluster at its first start: 1, 3 or 5. Never change it later.
founders: 3
# The current number of pods. To scale up, raise only this value; new pods join automatically.
# To scale down, first remove the nodes (k8s/README.md, "Fewer nodes").
replicas: 3
# How many pods vote on locks, at most; if null, the server's default of 5
voters: null
# Whether the pods beyond the voters store queues and caches; otherwise they are spares
dataNodes:
  enabled: false

# From Kubernetes 1.35 on, nodes take their zone and region from the labels of their pods.
topology:
  # For older versions: an init container reads the labels from the API. Needs a serviceAccount, and creates a ClusterRole.
  fromApi: false
  # Any image with sh and curl; if empty, curlimages/curl
  image: ""

# Settings of the server as environment variables, such as HOLDFAST_DATA_REPLICAS: "5"
settings: {}
# Settings in the syntax of application.yaml, such as token issuers. They take precedence over all variables.
properties: {}
# Settings from existing secrets, such as SPRING_DATA_REDIS_PASSWORD: {name: redis, key: password}
secretSettings: {}
# Added to the nodes' containers and pods, in the syntax of Kubernetes
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []

storage:
  # The size of each node's volume. To change it later, see k8s/README.md, "A larger volume".
  size: 5Gi
  # If empty, the cluster's default storage class
  className: ""

# requests and limits, such as {limits: {memory: 2Gi}}; memory that is given for one of them applies to both
resources: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
# Overrides single fields, such as runAsUser
podSecurityContext: {}
# Unless this has a podAntiAffinity, the pods prefer different machines.
affinity: {}
# If empty, the pods prefer different zones. A constraint without a labelSelector applies to the nodes' pods.
topologySpreadConstraints: []

serviceAccount:
  create: false
  # If empty, the name of the StatefulSet for a created account, and otherwise the default account
  name: ""
  annotations: {}
  # Whether the nodes get the account's token
  automount: false

# The service for clients
service:
  type: ClusterIP
  port: 8080
  labels: {}
  annotations: {}
  nodePort: null
  loadBalancerClass: ""
  loadBalancerSourceRanges: []
  externalTrafficPolicy: ""

networkPolicy:
  enabled: true
  # Peers that may use the HTTP port besides the pods of this namespace, such as
  # - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: billing}}
  clients: []

# API keys and TLS, from two secrets (k8s/README.md, "Keys and TLS")
secure:
  # Required. With false, every client that reaches a node has full access. Changing it requires stopping all nodes.
  enabled: null
  # Must contain cluster-secret and admin-key
  keysSecret: holdfast-keys
  # Must contain tls.crt, tls.key and ca.crt
  tlsSecret: holdfast-tls
  # Lets cert-manager create and renew tlsSecret, such as {name: holdfast-ca, kind: Issuer}. The issuer must provide ca.crt.
  issuerRef: {}
  # Names for that certificate, besides those of the service and the pods
  dnsNames: []

# For OpenShift and other platforms that assign user ids per namespace
anyUser: false

# A ServiceMonitor and a PrometheusRule for the Prometheus operator
monitoring:
  enabled: false
  # Labels that your Prometheus selects, such as release: prometheus
  labels: {}
  # The namespace of Prometheus, for the network policy
  namespace: monitoring
  # Must contain an API key with the role metrics as "key"; needed if secure.enabled
  keySecret: holdfast-monitoring

# Allows an ingress, a gateway or an external service without secure.enabled; set it only if something else restricts access
publishWithoutAuthentication: false

ingress:
  enabled: false
  className: nginx
  host: holdfast.example.org
  tlsSecret: holdfast-public-tls
  # Merged with those for ingress-nginx
  annotations: {}
  # The namespace of the controller, for the network policy
  namespace: ingress-nginx

# With secure.enabled, requires a ConfigMap holdfast-ca (or FULLNAME-ca) with the nodes' CA certificate as ca.crt
gateway:
  enabled: false
  # The Gateway, and its namespace
  name: public
  namespace: gateway
  host: holdfast.example.org
  annotations: {}

# A backup every night (docs/operate/backup.md)
backup:
  enabled: false
  schedule: "17 2 * * *"
  keep: 7
  # Any image with sh and curl; if empty, curlimages/curl
  image: ""
  podAnnotations: {}
  storage:
    size: 20Gi
    className: ""
  # Must contain an API key with the role admin as "key"; needed if secure.enabled
  keySecret: holdfast-backup
  # Copies the backups out of the cluster with rclone
  upload:
    # REMOTE:PATH, such as offsite:my-bucket/holdfast; if empty, nothing is uploaded
    destination: ""
    # Defines the remote with RCLONE_* variables; if empty, holdfast-backup-upload
    secret: ""
    # An existing account for the job, if the storage authenticates workloads
    serviceAccountName: ""
    # Any image with rclone; if empty, rclone/rclone
    image: ""
