# Keeps "kubectl delete -k" from deleting the data and the backups. Requires Kubernetes 1.30. Omitting the namespace and the
# backup claim from the overlays would not be safe: "kubectl apply --prune" would then delete the existing ones.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

resources:
  - policy.yaml
