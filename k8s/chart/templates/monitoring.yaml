{{- if .Values.monitoring.enabled }}
{{- $name := include "holdfast.name" . }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
{{ include "holdfast.metadata" (dict "root" . "labels" .Values.monitoring.labels) }}
spec:
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{ include "holdfast.selector" . }}
      app.kubernetes.io/component: peers
  endpoints:
    - port: http
      path: /actuator/prometheus
      interval: 15s
      relabelings:
        - sourceLabels: [__meta_kubernetes_pod_name]
          targetLabel: node
        {{- if eq $name "holdfast" }}
        - sourceLabels: [__meta_kubernetes_namespace]
          targetLabel: holdfast_cluster
        {{- else }}
        - replacement: {{ .Release.Namespace }}/{{ $name }}
          targetLabel: holdfast_cluster
        {{- /* The rules and the dashboard select this job. */}}
        - replacement: holdfast
          targetLabel: job
        {{- end }}
      {{- if .Values.secure.enabled }}
      scheme: https
      authorization:
        credentials:
          name: {{ .Values.monitoring.keySecret | default "holdfast-monitoring" | quote }}
          key: key
      tlsConfig:
        ca:
          secret:
            name: {{ quote .Values.secure.tlsSecret }}
            key: ca.crt
        serverName: {{ $name }}
      {{- end }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
{{ include "holdfast.metadata" (dict "root" . "labels" .Values.monitoring.labels) }}
spec:
  {{- (.Files.Get "alerts/prometheus-rule.yaml" | fromYaml).spec | toYaml | nindent 2 }}
{{- end }}
