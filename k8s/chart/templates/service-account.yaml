{{- if (.Values.serviceAccount).create }}
{{- $object := include "holdfast.metadata" (dict "root" . "annotations" .Values.serviceAccount.annotations) | fromYaml }}
{{- $_ := set $object.metadata "name" (include "holdfast.serviceAccount" .) }}
apiVersion: v1
kind: ServiceAccount
{{ toYaml $object }}
{{- end }}
