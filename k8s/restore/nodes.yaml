# Changes the StatefulSet "holdfast" for a restore: each node waits for the archive on its volume, and starts from it
# (see docs/operate/backup.md, "On Kubernetes").
spec:
  template:
    spec:
      initContainers:
        - name: archive
          image: curlimages/curl:8.17.0
          command: ["/bin/sh", "-c", "until [ -e /data/backup.tar ]; do sleep 1; done"]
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
            - name: data
              mountPath: /data
      containers:
        - name: holdfast
          env:
            - name: HOLDFAST_RESTORE
              value: /data/backup.tar
