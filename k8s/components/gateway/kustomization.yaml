# Exposes Holdfast to external clients through a Gateway. Set your gateway and host name in http-route.yaml, or patch it
# in an overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - http-route.yaml
  - network-policy.yaml
