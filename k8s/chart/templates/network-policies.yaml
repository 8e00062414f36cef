{{- if include "holdfast.networkPolicy" . }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "holdfast.metadata" (dict "root" .) }}
spec:
  podSelector:
    matchLabels:
      {{ include "holdfast.selector" . }}
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              {{ include "holdfast.selector" . }}
      ports:
        - port: raft
        - port: http
    - from:
        - podSelector: {}
        {{- with (.Values.networkPolicy).clients }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - port: http

{{- $sources := dict }}
{{- with .Values.monitoring }}{{ if .enabled }}{{ $_ := set $sources "prometheus" (.namespace | default "monitoring") }}{{ end }}{{ end }}
{{- with .Values.ingress }}{{ if .enabled }}{{ $_ := set $sources "ingress" (.namespace | default "ingress-nginx") }}{{ end }}{{ end }}
{{- with .Values.gateway }}{{ if .enabled }}{{ $_ := set $sources "gateway" .namespace }}{{ end }}{{ end }}
{{- range $source, $namespace := $sources }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
{{ include "holdfast.metadata" (dict "root" $ "suffix" (print "from-" $source)) }}
spec:
  podSelector:
    matchLabels:
      {{ include "holdfast.selector" $ }}
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: {{ quote $namespace }}
          {{- if eq $source "prometheus" }}
          podSelector:
            matchLabels:
              app.kubernetes.io/name: prometheus
          {{- end }}
      ports:
        - port: http
{{- end }}
{{- end }}
