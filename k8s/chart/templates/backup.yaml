{{- if .Values.backup.enabled }}
{{- $job := fromYaml (.Files.Get "components/backup/cron-job.yaml") }}
{{- $pod := $job.spec.jobTemplate.spec.template.spec }}
{{- $_ := set $job.spec "schedule" .Values.backup.schedule }}
{{- if .Values.secure.enabled }}
{{- $patch := (fromYaml (.Files.Get "components/secure/is-saved-with-a-key.yaml")).spec.jobTemplate.spec.template.spec }}
{{- include "holdfast.patchPod" (dict "pod" $pod "patch" $patch) }}
{{- include "holdfast.secret" (dict "volumes" $pod.volumes "name" "tls" "secret" .Values.secure.tlsSecret) }}
{{- end }}
{{- range (index $pod.containers 0).env }}
{{- if eq .name "KEEP" }}{{ $_ := set . "value" (toString $.Values.backup.keep) }}{{ end }}
{{- if eq .name "HOLDFAST_KEY" }}{{ $_ := set .valueFrom.secretKeyRef "name" $.Values.backup.keySecret }}{{ end }}
{{- end }}
{{- with .Values.backup.image }}{{ $_ := set (index $pod.containers 0) "image" . }}{{ end }}
{{- include "holdfast.schedule" (dict "pod" $pod "values" .Values) }}
{{- if .Values.anyUser }}{{ include "holdfast.anyUser" $pod }}{{ end }}
{{- $volume := fromYaml (.Files.Get "components/backup/volume.yaml") }}
{{- $_ := set $volume.spec.resources.requests "storage" .Values.backup.storage.size }}
{{- /* The backups outlive the release, like the volumes of the nodes. */}}
{{- $_ := set $volume.metadata "annotations" (dict "helm.sh/resource-policy" "keep") }}
{{- with .Values.backup.storage.className }}{{ $_ := set $volume.spec "storageClassName" . }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: holdfast-backup
data:
  save: |
    {{- .Files.Get "components/backup/save" | nindent 4 }}
---
{{ toYaml $job }}
---
{{ toYaml $volume }}
{{- if .Release.IsInstall }}
{{- /* Many storage classes bind a claim only when a pod uses it, and helm install --wait waits for that. */}}
{{- $first := deepCopy $job.spec.jobTemplate.spec.template }}
{{- $container := index $first.spec.containers 0 }}
{{- $_ := set $container "command" (list "true") }}
{{- $_ := unset $container "env" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: holdfast-bind-backups
spec:
  ttlSecondsAfterFinished: 3600
  template:
    {{- toYaml $first | nindent 4 }}
{{- end }}
{{- end }}
