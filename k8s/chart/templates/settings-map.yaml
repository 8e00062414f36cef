{{- /* extraEnvFrom can override only envFrom, not env. The object is kept for the pods of its revision. */}}
{{- if .Values.extraEnvFrom }}
apiVersion: v1
kind: ConfigMap
{{ include "holdfast.metadata" (dict "root" . "suffix" (include "holdfast.settingsSuffix" .) "annotations" (dict "helm.sh/resource-policy" "keep")) }}
data:
  {{- include "holdfast.settings" . | nindent 2 }}
{{- end }}
