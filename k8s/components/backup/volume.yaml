# Must fit the retained backups plus one. Choose a storage class that fails independently of the nodes' volumes.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: holdfast-backups
  labels:
    app.kubernetes.io/name: holdfast-backup
    holdfast/keep: "true"
spec:
  accessModes: ["ReadWriteOnce"]
  resources:
    requests:
      storage: 20Gi
