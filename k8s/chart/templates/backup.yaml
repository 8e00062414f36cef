{{- define "holdfast.backupPod" }}
{{- $name := include "holdfast.name" . -}}
metadata:
  labels:
    {{- include "holdfast.labels" (list . (dict "app.kubernetes.io/name" (print $name "-backup"))) | nindent 4 }}
  {{- with .Values.backup.podAnnotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- include "holdfast.pod" (list . dict) | nindent 2 }}
  restartPolicy: Never
  automountServiceAccountToken: false
  containers:
    - name: save
      {{- include "holdfast.scriptContainer" .Values.backup.image | nindent 6 }}
      command: ["/bin/sh", "/etc/backup/save"]
      env:
        - name: KEEP
          value: {{ int .Values.backup.keep | quote }}
        - name: HOLDFAST_URL
          value: {{ include "holdfast.scheme" . }}://{{ $name }}:{{ include "holdfast.servicePort" . }}
        {{- if .Values.secure.enabled }}
        - name: HOLDFAST_KEY
          valueFrom:
            secretKeyRef:
              name: {{ quote .Values.backup.keySecret }}
              key: key
        - name: CURL_CA_BUNDLE
          value: /etc/holdfast/tls/ca.crt
        {{- end }}
      volumeMounts:
        - name: backups
          mountPath: /backups
        - name: script
          mountPath: /etc/backup
          readOnly: true
        {{- if .Values.secure.enabled }}
        - name: tls
          mountPath: /etc/holdfast/tls
          readOnly: true
        {{- end }}
  volumes:
    - name: backups
      persistentVolumeClaim:
        claimName: {{ $name }}-backups
    - name: script
      configMap:
        name: {{ $name }}-backup
    {{- if .Values.secure.enabled }}
    - name: tls
      secret:
        secretName: {{ quote .Values.secure.tlsSecret }}
        items:
          - key: ca.crt
            path: ca.crt
    {{- end }}
{{- end }}

{{- /* Copies every backup that the destination lacks, and deletes nothing there. Takes backup.upload. */}}
{{- define "holdfast.uploadContainer" -}}
name: upload
image: {{ .image | default "rclone/rclone:1.73.3" | quote }}
command:
  - rclone
  - copy
  - --config=/dev/null
  - --include=/holdfast-*.tar
  - --transfers=1
  - --verbose
  - /backups
  - {{ quote .destination }}
envFrom:
  {{- /* Without the secret, the upload fails. A required one would leave the pod waiting, and block later backups. */}}
  - secretRef:
      name: {{ .secret | default "holdfast-backup-upload" | quote }}
      optional: true
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 512Mi
{{ include "holdfast.containerSecurity" . }}
volumeMounts:
  - name: backups
    mountPath: /backups
    readOnly: true
{{- end }}

{{- if .Values.backup.enabled }}
{{- $labels := dict "app.kubernetes.io/name" (print (include "holdfast.name" .) "-backup") }}
apiVersion: v1
kind: ConfigMap
{{ include "holdfast.metadata" (dict "root" . "suffix" "backup" "labels" $labels) }}
data:
  save: {{ .Files.Get "scripts/save" | toJson }}
---
apiVersion: batch/v1
kind: CronJob
{{ include "holdfast.metadata" (dict "root" . "suffix" "backup" "labels" $labels) }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 5
      {{- $pod := include "holdfast.backupPod" . | fromYaml }}
      {{- if (.Values.backup.upload).destination }}
      {{- $upload := .Values.backup.upload }}
      {{- $_ := set $pod.spec "initContainers" $pod.spec.containers }}
      {{- $_ := set $pod.spec "containers" (include "holdfast.uploadContainer" $upload | fromYaml | list) }}
      {{- with $upload.serviceAccountName }}{{ $_ := set $pod.spec "serviceAccountName" . }}{{ end }}
      {{- /* A stalled upload, or an image that cannot be pulled, must not block the next night's backup. */}}
      activeDeadlineSeconds: 72000
      {{- /* rclone retries by itself. Each further pod would save again, and displace an older backup. */}}
      podFailurePolicy:
        rules:
          - action: FailJob
            onExitCodes:
              containerName: upload
              operator: NotIn
              values: [0]
      {{- end }}
      template:
        {{- toYaml $pod | nindent 8 }}
---
{{- /* The backups outlive the release, like the volumes of the nodes. */}}
apiVersion: v1
kind: PersistentVolumeClaim
{{ include "holdfast.metadata" (dict "root" . "suffix" "backups" "labels" $labels "annotations" (dict "helm.sh/resource-policy" "keep")) }}
spec:
  {{- include "holdfast.claim" .Values.backup.storage | nindent 2 }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" .Release.Namespace (print (include "holdfast.name" .) "-backups") }}
{{- if ne (dig "status" "phase" "" $claim) "Bound" }}
{{- /* Many storage classes bind a claim only when a pod uses it, and Helm's --wait waits for that. */}}
{{- $pod := include "holdfast.backupPod" . | fromYaml }}
{{- $container := first $pod.spec.containers }}
{{- $_ := set $container "command" (list "true") }}
{{- $_ := unset $container "env" }}
{{- /* The template of a job is immutable, so another template needs another name. */}}
{{- $suffix := print "bind-backups-" (toJson $pod | sha256sum | trunc 10) }}
---
apiVersion: batch/v1
kind: Job
{{ include "holdfast.metadata" (dict "root" . "suffix" $suffix "labels" $labels) }}
spec:
  template:
    {{- toYaml $pod | nindent 4 }}
{{- end }}
{{- end }}
