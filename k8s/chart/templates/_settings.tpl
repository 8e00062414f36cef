{{- /* The environment variables that all nodes share. */}}
{{- define "holdfast.settings" }}
{{- $settings := include "holdfast.derivedSettings" . | fromYaml }}
{{- range $name, $value := .Values.settings }}
{{- $_ := set $settings $name (kindIs "string" $value | ternary $value (toJson $value)) }}
{{- end }}
{{- if (.Values.topology).fromApi }}
{{- $imports := list "file:/etc/holdfast/topology/node.properties" $settings.SPRING_CONFIG_IMPORT }}
{{- $_ := set $settings "SPRING_CONFIG_IMPORT" (compact $imports | join ",") }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{- define "holdfast.derivedSettings" }}
{{- $name := include "holdfast.name" . }}
{{- $members := list }}
{{- range until (int .Values.founders) }}
{{- $host := printf "%s-%d.%s-peers" $name . $name }}
{{- $members = append $members (printf "%s-%d/%s:7080/%s://%s:8080" $name . $host (include "holdfast.scheme" $) $host) }}
{{- end }}
HOLDFAST_CLUSTER_MEMBERS: {{ join "," $members }}
HOLDFAST_ROUTING: forward
HOLDFAST_SECURITY_TRUSTED_NETWORK: {{ not .Values.secure.enabled | quote }}
{{- if (.Values.dataNodes).enabled }}
HOLDFAST_NODE_ROLE: data
{{- end }}
{{- with .Values.voters }}
HOLDFAST_CLUSTER_VOTERS: {{ quote . }}
{{- end }}
{{- if .Values.secure.enabled }}
HOLDFAST_SECURITY_AUTHENTICATION: required
HOLDFAST_SECURITY_CLUSTER_SECRET_FILE: /etc/holdfast/keys/cluster-secret
HOLDFAST_SECURITY_ADMIN_KEY_FILE: /etc/holdfast/keys/admin-key
HOLDFAST_TLS_BUNDLE: node
SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_CERTIFICATE: file:/etc/holdfast/tls/tls.crt
SPRING_SSL_BUNDLE_PEM_NODE_KEYSTORE_PRIVATEKEY: file:/etc/holdfast/tls/tls.key
SPRING_SSL_BUNDLE_PEM_NODE_TRUSTSTORE_CERTIFICATE: file:/etc/holdfast/tls/ca.crt
SPRING_SSL_BUNDLE_PEM_NODE_RELOADONUPDATE: "true"
SERVER_SSL_BUNDLE: node
SERVER_HTTP2_ENABLED: "true"
{{- end }}
{{- end }}
