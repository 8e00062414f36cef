# Keys and TLS, from two secrets that you create and keep out of the repository (see docs/operate/security.md):
#
#   pods=holdfast-0.holdfast-peers,holdfast-1.holdfast-peers,holdfast-2.holdfast-peers
#   ./holdfast certs certs node,holdfast,holdfast.holdfast,holdfast.holdfast.svc,holdfast.holdfast.svc.cluster.local,$pods
#   kubectl apply -f k8s/overlays/three/namespace.yaml
#   kubectl -n holdfast create secret generic holdfast-tls \
#     --from-file=tls.crt=certs/node.pem --from-file=tls.key=certs/node-key.pem --from-file=ca.crt=certs/ca.pem
#   kubectl -n holdfast create secret generic holdfast-keys \
#     --from-literal=cluster-secret="$(openssl rand -hex 32)" --from-literal=admin-key="$(./holdfast keys mint)"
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
