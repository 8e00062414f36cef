apiVersion: v1
kind: Service
metadata:
  name: holdfast-redis
  labels:
    app.kubernetes.io/name: holdfast-redis
spec:
  selector:
    app.kubernetes.io/name: holdfast-redis
  ports:
    - name: redis
      port: 6379
      targetPort: redis
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast-redis
  labels:
    app.kubernetes.io/name: holdfast-redis
spec:
  serviceName: holdfast-redis
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast-redis
  template:
    metadata:
      labels:
        app.kubernetes.io/name: holdfast-redis
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        # The user "redis" of the image.
        runAsUser: 999
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: redis
          image: redis:8-alpine
          # Sync each write, because losing one discards the entries that only Redis has. When full, reject writes.
          args: ["redis-server", "--appendonly", "yes", "--appendfsync", "always", "--save", "", "--maxmemory", "160mb"]
          ports:
            - name: redis
              containerPort: 6379
          livenessProbe:
            tcpSocket:
              port: redis
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            exec:
              command: ["redis-cli", "ping"]
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            requests:
              cpu: 50m
              memory: 256Mi
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /data
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 1Gi
