{{- /* Pods of chart versions before 0.3.0 read their settings from this object. It stays unchanged while any of them may restart. */}}
{{- $name := include "holdfast.name" . }}
{{- $map := lookup "v1" "ConfigMap" .Release.Namespace $name }}
{{- if eq (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $map) .Release.Name }}
{{- $needed := false }}
{{- $template := dig "spec" "template" dict (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- range append (include "holdfast.runningPods" . | fromJson | values) $template }}
{{- if dig "metadata" "annotations" "holdfast/settings" "" . }}{{ $needed = true }}{{ end }}
{{- end }}
{{- if $needed }}
apiVersion: v1
kind: ConfigMap
{{ include "holdfast.metadata" (dict "root" .) }}
data:
  {{- toYaml $map.data | nindent 2 }}
{{- end }}
{{- end }}
