# OpenShift assigns user ids per namespace, and rejects pods that request others. List this component last, so that it also
# applies to the objects that other components add.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

patches:
  - path: any-user.yaml
    target:
      kind: StatefulSet
      name: holdfast.*
  - path: any-user-saves.yaml
    target:
      kind: CronJob
      name: holdfast-backup
