apiVersion: v1
kind: ConfigMap
{{ include "holdfast.metadata" (dict "root" .) }}
data:
  {{- include "holdfast.settings" . | nindent 2 }}
