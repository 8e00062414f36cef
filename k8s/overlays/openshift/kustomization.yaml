# Three nodes that run as the user that OpenShift assigns.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization

namespace: holdfast

resources:
  - ../three

components:
  - ../../components/openshift
