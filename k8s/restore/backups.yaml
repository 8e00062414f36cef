# A pod to read the backups that the component "backup" has saved (see docs/operate/backup.md, "On Kubernetes").
apiVersion: v1
kind: Pod
metadata:
  name: holdfast-backups
  labels:
    app.kubernetes.io/name: holdfast-backup
spec:
  automountServiceAccountToken: false
  enableServiceLinks: false
  terminationGracePeriodSeconds: 1
  securityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    seccompProfile:
      type: RuntimeDefault
  containers:
    - name: backups
      image: curlimages/curl:8.17.0
      command: ["sleep", "86400"]
      workingDir: /backups
      resources:
        requests:
          cpu: 50m
          memory: 32Mi
        limits:
          memory: 64Mi
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities:
          drop: ["ALL"]
      volumeMounts:
        - name: backups
          mountPath: /backups
          readOnly: true
  volumes:
    - name: backups
      persistentVolumeClaim:
        claimName: holdfast-backups
