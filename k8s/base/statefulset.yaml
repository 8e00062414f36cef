apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: holdfast
  labels:
    app.kubernetes.io/name: holdfast
spec:
  serviceName: holdfast-peers
  replicas: 3
  selector:
    matchLabels:
      app.kubernetes.io/name: holdfast
  # Start all pods in parallel: the first cannot become ready without a majority. Updates still replace one pod at a time,
  # and wait for it to be ready.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  minReadySeconds: 10
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  template:
    metadata:
      labels:
        app.kubernetes.io/name: holdfast
    spec:
      # Longer than the delay before SIGTERM plus the server's shutdown, which begins with a leadership transfer.
      terminationGracePeriodSeconds: 60
      automountServiceAccountToken: false
      # Otherwise the service's variables (HOLDFAST_PORT=tcp://...) would be read as server properties.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: holdfast
      # Spread the pods across zones: losing two of three nodes loses the majority.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: holdfast
      containers:
        - name: holdfast
          image: holdfast
          imagePullPolicy: IfNotPresent
          ports:
            - name: http
              containerPort: 8080
            - name: raft
              containerPort: 7080
          envFrom:
            - configMapRef:
                name: holdfast
          env:
            - name: HOLDFAST_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # The host name that a pod advertises when it joins without being in the member list (docker/start).
            - name: HOLDFAST_NODE_HOST
              value: $(HOLDFAST_NODE_ID).holdfast-peers
            # A subdirectory, because the root of the volume may contain lost+found.
            - name: HOLDFAST_NODE_DATA_DIR
              value: /data/holdfast
            # From version 1.35 on, Kubernetes copies these labels from the machine to the pod. An empty value means unset.
            - name: HOLDFAST_NODE_ZONE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/zone']
            - name: HOLDFAST_NODE_REGION
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/region']
          # Liveness ignores the quorum: restarting nodes because others are down would prolong the outage.
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              port: http
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              port: http
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            # Gives clients time to move while the endpoint is removed. The node stays a member of the cluster.
            preStop:
              exec:
                command: ["sleep", "5"]
          resources:
            requests:
              cpu: 250m
              memory: 768Mi
            limits:
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
      volumes:
        # Native libraries are unpacked to this volume and loaded from it.
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 5Gi
