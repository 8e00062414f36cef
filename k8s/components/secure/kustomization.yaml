# Keys and TLS, from two secrets that k8s/create-secrets generates (see k8s/README.md, "Keys and TLS").
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - path: asks-for-keys.yaml
    target:
      kind: ConfigMap
      name: holdfast
  - path: has-secrets.yaml
    target:
      kind: StatefulSet
      name: holdfast
  - path: app-protocol.yaml
    target:
      kind: Service
      name: holdfast(-peers)?
  # Applies if the component "monitoring" is listed before this one.
  - path: is-scraped-with-a-key.yaml
    target:
      kind: ServiceMonitor
      name: holdfast
  # The same for "ingress".
  - path: is-reached-over-tls.yaml
    target:
      kind: Ingress
      name: holdfast
  # The same for "backup".
  - path: is-saved-with-a-key.yaml
    target:
      kind: CronJob
      name: holdfast-backup
