# Exposes Holdfast to external clients through an Ingress. Set your host name in ingress.yaml, or patch it in an overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - ingress.yaml
  - network-policy.yaml
