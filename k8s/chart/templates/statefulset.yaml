{{- /* One StatefulSet for all zones and roles: several would restart pods at the same time, and lose majorities. */}}
{{- $name := include "holdfast.name" . }}
{{- $fromApi := (.Values.topology).fromApi }}
{{- $variables := concat (keys .Values.settings) (keys (.Values.secretSettings | default dict)) }}
{{- range .Values.extraEnv }}{{ $variables = append $variables .name }}{{ end }}
{{- /* Kubernetes refuses a request above its limit, so one memory value applies to both. */}}
{{- $memory := coalesce (.Values.resources.requests).memory (.Values.resources.limits).memory "768Mi" }}
{{- $resources := dict "requests" (dict "cpu" "250m" "memory" $memory) "limits" (dict "memory" $memory) -}}
apiVersion: apps/v1
kind: StatefulSet
{{ include "holdfast.metadata" (dict "root" .) }}
spec:
  serviceName: {{ $name }}-peers
  replicas: {{ int .Values.replicas }}
  selector:
    matchLabels:
      {{ include "holdfast.selector" . }}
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
        {{- /* A new version of the chart alone does not restart the pods. */}}
        {{- omit (include "holdfast.labels" (list . .Values.podLabels) | fromYaml) "helm.sh/chart" | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "holdfast.pod" (list . (dict "fsGroupChangePolicy" "OnRootMismatch")) | nindent 6 }}
      terminationGracePeriodSeconds: 60
      {{- with include "holdfast.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: {{ (.Values.serviceAccount).automount | default false }}
      affinity:
        {{- with .Values.affinity }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- if not (hasKey (.Values.affinity | default dict) "podAntiAffinity") }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{ include "holdfast.selector" . }}
        {{- end }}
      topologySpreadConstraints:
        {{- $zones := dict "maxSkew" 1 "topologyKey" "topology.kubernetes.io/zone" "whenUnsatisfiable" "ScheduleAnyway" }}
        {{- range .Values.topologySpreadConstraints | default (list $zones) }}
        - {{ toYaml . | indent 10 | trim }}
          {{- if not (hasKey . "labelSelector") }}
          labelSelector:
            matchLabels:
              {{ include "holdfast.selector" $ }}
          {{- end }}
        {{- end }}
      {{- if $fromApi }}
      initContainers:
        {{- include "holdfast.topologyContainer" . | nindent 8 }}
      {{- end }}
      containers:
        - name: holdfast
          image: {{ include "holdfast.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy | default "IfNotPresent" }}
          ports:
            - name: http
              containerPort: 8080
            - name: raft
              containerPort: 7080
          {{- with .Values.extraEnvFrom }}
          envFrom:
            - configMapRef:
                name: {{ $name }}-{{ include "holdfast.settingsSuffix" $ }}
            {{- toYaml . | nindent 12 }}
          {{- end }}
          env:
            - name: HOLDFAST_NODE_ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: HOLDFAST_NODE_HOST
              value: $(HOLDFAST_NODE_ID).{{ $name }}-peers
            - name: HOLDFAST_NODE_DATA_DIR
              value: /data/holdfast
            {{- range $variable, $label := dict "HOLDFAST_NODE_ZONE" "zone" "HOLDFAST_NODE_REGION" "region" }}
            {{- if not (or $fromApi (has $variable $variables)) }}
            - name: {{ $variable }}
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['topology.kubernetes.io/{{ $label }}']
            {{- end }}
            {{- end }}
            {{- include "holdfast.settingsEnv" . | trim | nindent 12 }}
            {{- range $variable, $secret := .Values.secretSettings }}
            - name: {{ quote $variable }}
              valueFrom:
                secretKeyRef:
                  {{- toYaml $secret | nindent 18 }}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- $get := dict "port" "http" }}
          {{- if .Values.secure.enabled }}{{ $_ := set $get "scheme" "HTTPS" }}{{ end }}
          startupProbe:
            httpGet:
              path: /actuator/health/liveness
              {{- toYaml $get | nindent 14 }}
            periodSeconds: 2
            failureThreshold: 90
          livenessProbe:
            httpGet:
              path: /actuator/health/liveness
              {{- toYaml $get | nindent 14 }}
            periodSeconds: 10
            timeoutSeconds: 3
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /actuator/health/readiness
              {{- toYaml $get | nindent 14 }}
            periodSeconds: 3
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop:
              exec:
                command: ["sleep", "5"]
          resources:
            {{- mergeOverwrite $resources .Values.resources | toYaml | nindent 12 }}
          {{- include "holdfast.containerSecurity" . | nindent 10 }}
          volumeMounts:
            - name: data
              mountPath: /data
            - name: tmp
              mountPath: /tmp
            {{- if .Values.secure.enabled }}
            - name: keys
              mountPath: /etc/holdfast/keys
              readOnly: true
            - name: tls
              mountPath: /etc/holdfast/tls
              readOnly: true
            {{- end }}
            {{- if $fromApi }}
            - name: topology
              mountPath: /etc/holdfast/topology
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
        {{- if .Values.secure.enabled }}
        - name: keys
          secret:
            secretName: {{ quote .Values.secure.keysSecret }}
            defaultMode: 0440
        - name: tls
          secret:
            secretName: {{ quote .Values.secure.tlsSecret }}
            defaultMode: 0440
        {{- end }}
        {{- if $fromApi }}{{ include "holdfast.topologyVolumes" . | nindent 8 }}{{ end }}
        {{- with .Values.extraVolumes }}{{ toYaml . | nindent 8 }}{{ end }}
  {{- /* Immutable, and therefore without the standard labels. */}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        {{- include "holdfast.claim" .Values.storage | nindent 8 }}
