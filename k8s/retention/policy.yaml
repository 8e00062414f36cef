# Applies only to objects with the label holdfast/keep. The finalizers keep the policy in force if "kubectl delete -k" is repeated.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: holdfast-retention
  labels:
    holdfast/keep: "true"
  finalizers: [holdfast/keep]
spec:
  matchConstraints:
    objectSelector:
      matchLabels:
        holdfast/keep: "true"
    resourceRules:
      - apiGroups: [""]
        apiVersions: [v1]
        operations: [DELETE]
        resources: [namespaces, persistentvolumeclaims]
  validations:
    # A claim must not block the deletion of its namespace.
    - expression: request.resource.resource != 'namespaces' && has(namespaceObject.metadata.deletionTimestamp)
      reason: Forbidden
      message: it contains Holdfast's data or backups; to delete them, first remove the label holdfast/keep
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: holdfast-retention
  labels:
    holdfast/keep: "true"
  finalizers: [holdfast/keep]
spec:
  policyName: holdfast-retention
  validationActions: [Deny]
