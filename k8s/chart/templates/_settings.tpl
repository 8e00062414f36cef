{{- /* The environment variables that all nodes share. */}}
{{- define "holdfast.settings" }}
{{- $settings := include "holdfast.derivedSettings" . | fromYaml }}
{{- range $name, $value := .Values.settings }}
{{- $_ := set $settings $name (kindIs "string" $value | ternary $value (toJson $value)) }}
{{- end }}
{{- with .Values.properties }}{{ $_ := set $settings "SPRING_APPLICATION_JSON" (toJson .) }}{{ end }}
{{- if (.Values.topology).fromApi }}
{{- $imports := list "file:/etc/holdfast/topology/node.properties" $settings.SPRING_CONFIG_IMPORT }}
{{- $_ := set $settings "SPRING_CONFIG_IMPORT" (compact $imports | join ",") }}
{{- end }}
{{- if ne (get $settings "HOLDFAST_SECURITY_AUTHENTICATION" | lower) "required" }}
{{- $hosts := list $settings.HOLDFAST_SECURITY_ALLOWED_HOSTS }}
{{- range list .Values.ingress .Values.gateway }}{{ if .enabled }}{{ $hosts = append $hosts .host }}{{ end }}{{ end }}
{{- with compact $hosts | uniq }}{{ $_ := set $settings "HOLDFAST_SECURITY_ALLOWED_HOSTS" (join "," .) }}{{ end }}
{{- end }}
{{- toYaml $settings }}
{{- end }}

{{- /*
The settings as entries of "env", without those that another source overrides. They are part of the pod template, so that a
pod of the previous revision restarts with the previous settings.
*/}}
{{- define "holdfast.settingsEnv" }}
{{- $settings := omit (include "holdfast.settings" . | fromYaml) "HOLDFAST_NODE_ID" "HOLDFAST_NODE_HOST" "HOLDFAST_NODE_DATA_DIR" }}
{{- range $name, $_ := .Values.secretSettings }}{{ $_ := unset $settings $name }}{{ end }}
{{- range .Values.extraEnv }}{{ $_ := unset $settings .name }}{{ end }}
{{- /* With extraEnvFrom, see settings-map.yaml. The next upgrade looks for this variable here. */}}
{{- if .Values.extraEnvFrom }}{{ $settings = pick $settings "HOLDFAST_CLUSTER_FORMED" }}{{ end }}
{{- range $name, $value := $settings }}
- name: {{ quote $name }}
  {{- /* Kubernetes expands $(NAME) in a value, and reads $$ as $. */}}
  value: {{ replace "$" "$$" $value | toJson }}
{{- end }}
{{- end }}

{{- define "holdfast.settingsSuffix" }}settings-{{ include "holdfast.settings" . | sha256sum | trunc 10 }}{{ end }}

{{- define "holdfast.grownFromOne" }}{{ if and (eq (int .Values.founders) 1) (gt (int .Values.replicas) 1) }}true{{ end }}{{ end }}

{{- define "holdfast.derivedSettings" }}
{{- $name := include "holdfast.name" . }}
{{- $members := list }}
{{- range until (int .Values.founders) }}
{{- $host := printf "%s-%d.%s-peers" $name . $name }}
{{- $members = append $members (printf "%s-%d/%s:7080/%s://%s:8080" $name . $host (include "holdfast.scheme" $) $host) }}
{{- end }}
HOLDFAST_CLUSTER_MEMBERS: {{ join "," $members }}
{{- /* The two pods after the founders, whether or not they exist: scaling must not restart the nodes. */}}
HOLDFAST_CLUSTER_DISCOVER: {{ $name }}-{{ .Values.founders }}.{{ $name }}-peers:7080,{{ $name }}-{{ add1 .Values.founders }}.{{ $name }}-peers:7080
{{- if and (include "holdfast.grownFromOne" .) (include "holdfast.formed" .) }}
HOLDFAST_CLUSTER_FORMED: "true"
{{- end }}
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
