# The defaults of the latest release, which helm upgrade --reuse-values passes to newer templates.
fullnameOverride: ""
commonLabels: {}
commonAnnotations: {}
image:
  repository: holdfast
  tag: ""
  digest: ""
  pullPolicy: IfNotPresent
  pullSecrets: []
founders: 3
replicas: 3
voters: null
dataNodes:
  enabled: false
topology:
  fromApi: false
  image: ""
settings: {}
properties: {}
secretSettings: {}
extraEnv: []
extraEnvFrom: []
extraVolumes: []
extraVolumeMounts: []
storage:
  size: 5Gi
  className: ""
resources: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
podSecurityContext: {}
affinity: {}
topologySpreadConstraints: []
serviceAccount:
  create: false
  name: ""
  annotations: {}
  automount: false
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
  clients: []
secure:
  enabled: false
  keysSecret: holdfast-keys
  tlsSecret: holdfast-tls
  issuerRef: {}
  dnsNames: []
anyUser: false
monitoring:
  enabled: false
  labels: {}
  namespace: monitoring
  keySecret: holdfast-monitoring
publishWithoutAuthentication: false
ingress:
  enabled: false
  className: nginx
  host: holdfast.example.org
  tlsSecret: holdfast-public-tls
  annotations: {}
  namespace: ingress-nginx
gateway:
  enabled: false
  name: public
  namespace: gateway
  host: holdfast.example.org
  annotations: {}
backup:
  enabled: false
  schedule: "17 2 * * *"
  keep: 7
  image: ""
  podAnnotations: {}
  storage:
    size: 20Gi
    className: ""
  keySecret: holdfast-backup
  upload:
    destination: ""
    secret: ""
    serviceAccountName: ""
    image: ""
