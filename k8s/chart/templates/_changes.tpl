{{- /* Merges a container and volumes of a patch into a pod. Kubernetes' own merge joins lists by name; a patch here only adds. */}}
{{- define "holdfast.patchPod" }}
{{- $container := index .pod.containers 0 }}
{{- $patch := index .patch.containers 0 }}
{{- $mounts := concat $container.volumeMounts $patch.volumeMounts }}
{{- $env := $container.env }}
{{- range $variable := $patch.env }}
{{- $others := list }}
{{- range $env }}{{ if ne .name $variable.name }}{{ $others = append $others . }}{{ end }}{{ end }}
{{- $env = append $others $variable }}
{{- end }}
{{- $_ := mergeOverwrite $container $patch }}
{{- $_ := set $container "volumeMounts" $mounts }}
{{- $_ := set $container "env" $env }}
{{- $_ := set .pod "volumes" (concat .pod.volumes .patch.volumes) }}
{{- end }}

{{- /* Points the volume or variable of this name to another secret. */}}
{{- define "holdfast.secret" }}
{{- range .volumes }}{{ if eq .name $.name }}{{ $_ := set .secret "secretName" $.secret }}{{ end }}{{ end }}
{{- end }}

{{- /* Lets the namespace assign the user id. */}}
{{- define "holdfast.anyUser" }}
{{- range $id := list "runAsUser" "runAsGroup" "fsGroup" }}{{ $_ := unset $.securityContext $id }}{{ end }}
{{- end }}

{{- /* Applies the add operations of a JSON patch to this object. */}}
{{- define "holdfast.add" }}
{{- range .operations }}{{ $_ := set $.to (last (splitList "/" .path) | replace "~1" "/") .value }}{{ end }}
{{- end }}

{{- /* Applies the values that decide where a pod runs and how it gets its image. */}}
{{- define "holdfast.schedule" }}
{{- with .values.image.pullSecrets }}{{ $_ := set $.pod "imagePullSecrets" . }}{{ end }}
{{- range $field := list "nodeSelector" "tolerations" "priorityClassName" }}
{{- with index $.values $field }}{{ $_ := set $.pod $field . }}{{ end }}
{{- end }}
{{- end }}
