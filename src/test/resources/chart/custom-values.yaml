# An installation that uses the optional values.
fullnameOverride: locks
commonLabels: {team: payments}
commonAnnotations: {contact: "on-call: #payments"}
image: {pullPolicy: Always}
replicas: 4
topology: {fromApi: true, image: registry.example/curl}
settings: {SPRING_CONFIG_IMPORT: "file:/etc/extra/more.yaml"}
secretSettings:
  SPRING_DATA_REDIS_PASSWORD: {name: redis, key: password}
extraEnv: [{name: TZ, value: UTC}]
extraEnvFrom: [{secretRef: {name: more}}]
extraVolumes: [{name: extra, configMap: {name: extra}}]
extraVolumeMounts: [{name: extra, mountPath: /etc/extra}]
podLabels: {tier: "1"}
podAnnotations: {note: "a: b\n{{ c }}"}
podSecurityContext: {runAsUser: 1000680000}
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
      nodeSelectorTerms: [{matchExpressions: [{key: ssd, operator: Exists}]}]
topologySpreadConstraints: [{maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule}]
serviceAccount: {create: true, name: coordinator, annotations: {role: locks}}
service: {type: LoadBalancer, port: 443, nodePort: 30443, annotations: {internal: "true"}, loadBalancerSourceRanges: [192.0.2.0/24]}
networkPolicy:
  clients: [{namespaceSelector: {matchLabels: {team: billing}}}]
secure: {enabled: true, issuerRef: {name: private-ca}, dnsNames: [locks.example.org]}
monitoring: {enabled: true, namespace: observability, keySecret: scraper}
ingress: {enabled: true, namespace: edge, annotations: {cache: "off"}}
gateway: {enabled: true}
backup:
  enabled: true
  upload: {destination: "offsite:bucket", secret: storage, serviceAccountName: uploader}
