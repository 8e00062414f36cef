# This namespace rejects privileged pods; the nodes need no privileges.
apiVersion: v1
kind: Namespace
metadata:
  name: holdfast
  labels:
    holdfast/keep: "true"
    pod-security.kubernetes.io/enforce: restricted
    pod-security.kubernetes.io/warn: restricted
