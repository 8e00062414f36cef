{{- /*
"helm upgrade --reuse-values" ignores the defaults of a newer chart. The templates therefore allow for missing sections, as
in (.Values.service).port.
*/}}

{{- define "holdfast.name" }}{{ .Values.fullnameOverride | default "holdfast" }}{{ end }}

{{- define "holdfast.scheme" }}{{ .Values.secure.enabled | ternary "https" "http" }}{{ end }}

{{- define "holdfast.servicePort" }}{{ (.Values.service).port | default 8080 }}{{ end }}

{{- /* The selector of a StatefulSet is immutable: another label here would break every upgrade. */}}
{{- define "holdfast.selector" }}app.kubernetes.io/name: {{ include "holdfast.name" . }}{{ end }}

{{- /* The standard labels. Takes the root context, and labels that take precedence. */}}
{{- define "holdfast.labels" }}
{{- $root := first . }}
{{- $labels := dict
  "app.kubernetes.io/name" (include "holdfast.name" $root)
  "app.kubernetes.io/instance" $root.Release.Name
  "app.kubernetes.io/version" $root.Chart.AppVersion
  "app.kubernetes.io/managed-by" $root.Release.Service
  "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" | trunc 63) }}
{{- range prepend (rest .) $root.Values.commonLabels }}{{ $labels = mergeOverwrite $labels (. | default dict) }}{{ end }}
{{- toYaml $labels }}
{{- end }}

{{- /* The metadata of an object. Takes root, and optionally a suffix for the name, labels, annotations and clusterScoped. */}}
{{- define "holdfast.metadata" -}}
metadata:
  name: {{ include "holdfast.name" .root }}{{ with .suffix }}-{{ . }}{{ end }}
  {{- if not .clusterScoped }}
  namespace: {{ quote .root.Release.Namespace }}
  {{- end }}
  labels:
    {{- include "holdfast.labels" (list .root .labels) | nindent 4 }}
  {{- with merge (dict) (.annotations | default dict) (.root.Values.commonAnnotations | default dict) }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{- define "holdfast.image" }}
{{- $image := .Values.image }}
{{- if $image.digest }}
{{- $image.repository }}@{{ $image.digest }}
{{- else }}
{{- $image.repository }}:{{ $image.tag | default .Chart.AppVersion }}
{{- end }}
{{- end }}

{{- /* Empty for the default account of the namespace. */}}
{{- define "holdfast.serviceAccount" }}
{{- $account := .Values.serviceAccount | default dict }}
{{- if $account.name }}{{ $account.name }}{{ else if $account.create }}{{ include "holdfast.name" . }}{{ end }}
{{- end }}

{{- /* Not empty if the nodes require authentication. */}}
{{- define "holdfast.authenticated" }}
{{- if eq (include "holdfast.settings" . | fromYaml | dig "HOLDFAST_SECURITY_AUTHENTICATION" "" | lower) "required" }}true{{ end }}
{{- end }}

{{- /* Not empty if network policies are rendered. */}}
{{- define "holdfast.networkPolicy" }}{{ if dig "enabled" true (.Values.networkPolicy | default dict) }}true{{ end }}{{ end }}

{{- /* The fields that all pods share. Takes the root context, and defaults for the security context. */}}
{{- define "holdfast.pod" }}
{{- $values := (first .).Values }}
{{- $security := merge (dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault")) (last .) }}
{{- if not $values.anyUser }}{{ $_ := merge $security (dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001) }}{{ end }}
{{- /* Service links (HOLDFAST_PORT=tcp://...) would be read as properties of the server. */}}
{{- $pod := dict "enableServiceLinks" false "securityContext" (mergeOverwrite $security ($values.podSecurityContext | default dict)) }}
{{- with $values.image.pullSecrets }}{{ $_ := set $pod "imagePullSecrets" . }}{{ end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with index $values $field }}{{ $_ := set $pod $field . }}{{ end }}
{{- end }}
{{- toYaml $pod }}
{{- end }}

{{- define "holdfast.containerSecurity" -}}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: ["ALL"]
{{- end }}

{{- /* The fields of a container that runs one of the scripts. Takes its image, which may be empty. */}}
{{- define "holdfast.scriptContainer" -}}
image: {{ . | default "curlimages/curl:8.17.0" | quote }}
resources:
  requests:
    cpu: 50m
    memory: 32Mi
  limits:
    memory: 64Mi
{{ include "holdfast.containerSecurity" . }}
{{- end }}

{{- /* The specification of a volume claim. Takes size and className. */}}
{{- define "holdfast.claim" -}}
accessModes: ["ReadWriteOnce"]
resources:
  requests:
    storage: {{ quote .size }}
{{- with .className }}
storageClassName: {{ quote . }}
{{- end }}
{{- end }}
