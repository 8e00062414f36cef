{{- $required := or .Values.secure.enabled (eq (lower (toString .Values.settings.HOLDFAST_SECURITY_AUTHENTICATION)) "required") }}
{{- if and (or .Values.ingress.enabled .Values.gateway.enabled) (not $required) (not .Values.publishWithoutAuthentication) }}
{{- fail "an ingress or a gateway would expose the cluster without authentication: set secure.enabled=true, or publishWithoutAuthentication=true if the proxy authenticates" }}
{{- end }}
{{- if .Values.ingress.enabled }}
{{- $ingress := fromYaml (.Files.Get "components/ingress/ingress.yaml") }}
{{- $_ := set $ingress.spec "ingressClassName" .Values.ingress.className }}
{{- $_ := set (index $ingress.spec.rules 0) "host" .Values.ingress.host }}
{{- $_ := set $ingress.spec "tls" (list (dict "hosts" (list .Values.ingress.host) "secretName" .Values.ingress.tlsSecret)) }}
{{- if .Values.secure.enabled }}
{{- $operations := fromYamlArray (.Files.Get "components/secure/is-reached-over-tls.yaml") }}
{{- $annotations := $ingress.metadata.annotations }}
{{- include "holdfast.add" (dict "to" $annotations "operations" $operations) }}
{{- $_ := set $annotations "nginx.ingress.kubernetes.io/proxy-ssl-secret" (printf "%s/%s" .Release.Namespace .Values.secure.tlsSecret) }}
{{- end }}
{{ toYaml $ingress }}
---
{{ .Files.Get "components/ingress/network-policy.yaml" }}
---
{{- end }}
{{- if .Values.gateway.enabled }}
{{- $route := fromYaml (.Files.Get "components/gateway/http-route.yaml") }}
{{- $_ := set $route.spec "parentRefs" (list (dict "name" .Values.gateway.name "namespace" .Values.gateway.namespace)) }}
{{- $_ := set $route.spec "hostnames" (list .Values.gateway.host) }}
{{- $policy := fromYaml (.Files.Get "components/gateway/network-policy.yaml") }}
{{- $from := index (index $policy.spec.ingress 0).from 0 }}
{{- $_ := set $from.namespaceSelector.matchLabels "kubernetes.io/metadata.name" .Values.gateway.namespace }}
{{ toYaml $route }}
---
{{ toYaml $policy }}
{{- if .Values.secure.enabled }}
---
{{ .Files.Get "backend-tls.yaml" }}
{{- end }}
{{- end }}
