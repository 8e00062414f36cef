{{- /* The state of the running release. "helm template" has no access to it, and sees a new installation. */}}

{{- /* The pods of the nodes by name, as JSON. */}}
{{- define "holdfast.runningPods" }}
{{- $pods := dict }}
{{- $name := include "holdfast.name" . }}
{{- if .Release.IsUpgrade }}
{{- range (lookup "v1" "Pod" .Release.Namespace "").items }}
{{- if regexMatch (printf "^%s-[0-9]+$" $name) .metadata.name }}{{ $_ := set $pods .metadata.name . }}{{ end }}
{{- end }}
{{- end }}
{{- toJson $pods }}
{{- end }}

{{- /* The containers of a node, as JSON. While a resize recreates the StatefulSet, only its pods exist. */}}
{{- define "holdfast.runningContainers" }}
{{- $template := dig "spec" "template" dict (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "holdfast.name" .)) }}
{{- $pods := include "holdfast.runningPods" . | fromJson }}
{{- $pod := $template | default (keys $pods | sortAlpha | first | default "" | get $pods) | default dict }}
{{- dig "spec" "containers" list $pod | toJson }}
{{- end }}

{{- /* Takes a pod. Not empty if it is ready and is not being deleted. */}}
{{- define "holdfast.ready" }}
{{- range dig "status" "conditions" list . }}
{{- if and (eq .type "Ready") (eq .status "True") (not $.metadata.deletionTimestamp) }}true{{ end }}
{{- end }}
{{- end }}

{{- /* Not empty if the cluster is known to exist: a node is ready, or was at an earlier upgrade. */}}
{{- define "holdfast.formed" }}
{{- range include "holdfast.runningPods" . | fromJson }}{{ include "holdfast.ready" . }}{{ end }}
{{- range include "holdfast.runningContainers" . | fromJsonArray }}
{{- if has (dict "name" "HOLDFAST_CLUSTER_FORMED" "value" "true") (.env | default list) }}true{{ end }}
{{- end }}
{{- end }}
