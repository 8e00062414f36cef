{{- /* Rejects combinations of values that the schema cannot explain. Renders nothing. */}}
{{- /* Any default would change some releases unnoticed, because "helm template" cannot tell a new one from a running one. */}}
{{- if not (kindIs "bool" .Values.secure.enabled) }}
{{- fail "secure.enabled is not set: set it to true to require API keys and TLS, or to false to give full access to every client that reaches a node. If the release already runs without it, set false, and see k8s/README.md, \"Securing a running cluster\"" }}
{{- end }}

{{- if lt (int .Values.replicas) (int .Values.founders) }}
{{- fail (printf "replicas is %v, but %v pods form the cluster: raise replicas, or set founders before the first start" .Values.replicas .Values.founders) }}
{{- end }}
{{- if and .Values.voters (lt (int .Values.voters) (int .Values.founders)) }}
{{- fail (printf "voters is %v, but all %v founders vote: raise voters" .Values.voters .Values.founders) }}
{{- end }}

{{- $published := or .Values.ingress.enabled .Values.gateway.enabled (ne ((.Values.service).type | default "ClusterIP") "ClusterIP") }}
{{- if and $published (not (include "holdfast.authenticated" .)) (not .Values.publishWithoutAuthentication) }}
{{- fail "an ingress, a gateway or this service.type would expose the cluster without authentication: set secure.enabled=true, or publishWithoutAuthentication=true if something else restricts access" }}
{{- end }}
{{- if and (.Values.networkPolicy).clients (not (include "holdfast.networkPolicy" .)) }}
{{- fail "networkPolicy.clients has no effect without a policy: remove it, or set networkPolicy.enabled=true" }}
{{- end }}
{{- if and .Values.secure.issuerRef (not .Values.secure.enabled) }}
{{- fail "secure.issuerRef has no effect without TLS: set secure.enabled=true" }}
{{- end }}
{{- if and .Values.secure.dnsNames (not .Values.secure.issuerRef) }}
{{- fail "secure.dnsNames applies only to a certificate from cert-manager: set secure.issuerRef" }}
{{- end }}

{{- if and (.Values.serviceAccount).annotations (not .Values.serviceAccount.create) }}
{{- fail "serviceAccount.annotations applies only to an account of this release: set serviceAccount.create=true" }}
{{- end }}
{{- if and (.Values.topology).fromApi (not (include "holdfast.serviceAccount" .)) }}
{{- fail "topology.fromApi needs an account that may read nodes: set serviceAccount.create=true, or serviceAccount.name" }}
{{- end }}

{{- $upload := .Values.backup.upload | default dict }}
{{- if and (compact (values $upload)) (not (and .Values.backup.enabled $upload.destination)) }}
{{- fail "backup.upload has no effect: set backup.enabled=true and backup.upload.destination, or remove it" }}
{{- end }}
{{- if and $upload.destination (or (not (regexMatch "^\\w+:" $upload.destination)) (contains "://" $upload.destination)) }}
{{- fail "backup.upload.destination must be REMOTE:PATH, such as offsite:my-bucket/holdfast, with a remote that backup.upload.secret defines" }}
{{- end }}

{{- range $value := list "commonLabels" "podLabels" }}
{{- if hasKey (index $.Values $value | default dict) "app.kubernetes.io/name" }}
{{- fail (printf "%s must not set app.kubernetes.io/name, which selects the pods: use fullnameOverride" $value) }}
{{- end }}
{{- end }}
{{- range $name, $_ := .Values.secretSettings }}
{{- if hasKey $.Values.settings $name }}{{ fail (printf "%s is in both settings and secretSettings: remove one" $name) }}{{ end }}
{{- end }}
{{- $variables := concat (keys .Values.settings) (keys (.Values.secretSettings | default dict)) }}
{{- range .Values.extraEnv }}{{ $variables = append $variables .name }}{{ end }}
{{- if and .Values.properties (has "SPRING_APPLICATION_JSON" $variables) }}
{{- fail "properties is passed as the variable SPRING_APPLICATION_JSON, which is also set directly: remove one" }}
{{- end }}
{{- $derived := include "holdfast.derivedSettings" . | fromYaml }}
{{- range $name, $value := dict "HOLDFAST_NODE_ROLE" "dataNodes.enabled" "HOLDFAST_CLUSTER_VOTERS" "voters" }}
{{- if and (hasKey $derived $name) (hasKey $.Values.settings $name) }}
{{- fail (printf "%s and settings.%s set the same property: remove one" $value $name) }}
{{- end }}
{{- end }}
{{- if eq (toString .Values.enabled) "false" }}
{{- fail "enabled=false takes effect only in a parent chart: add \"condition: holdfast.enabled\" to its dependency" }}
{{- end }}
