# Backs up the cluster every night (see docs/operate/backup.md). Change the schedule, the volume and KEEP in an overlay.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component

resources:
  - cron-job.yaml
  - volume.yaml

configMapGenerator:
  - name: holdfast-backup
    files: ["save"]
