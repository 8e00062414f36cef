{{- $service := .Values.service | default dict -}}
apiVersion: v1
kind: Service
{{ include "holdfast.metadata" (dict "root" . "labels" $service.labels "annotations" $service.annotations) }}
spec:
  {{- if ne ($service.type | default "ClusterIP") "ClusterIP" }}
  type: {{ $service.type }}
  {{- end }}
  {{- range $field := list "loadBalancerClass" "loadBalancerSourceRanges" "externalTrafficPolicy" }}
  {{- with index $service $field }}
  {{ $field }}: {{ toJson . }}
  {{- end }}
  {{- end }}
  selector:
    {{ include "holdfast.selector" . }}
  ports:
    - name: http
      port: {{ include "holdfast.servicePort" . }}
      targetPort: http
      {{- with $service.nodePort }}
      nodePort: {{ . }}
      {{- end }}
      {{- if .Values.secure.enabled }}
      appProtocol: https
      {{- end }}
---
apiVersion: v1
kind: Service
{{ include "holdfast.metadata" (dict "root" . "suffix" "peers" "labels" (dict "app.kubernetes.io/component" "peers")) }}
spec:
  selector:
    {{ include "holdfast.selector" . }}
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - name: raft
      port: 7080
      targetPort: raft
    - name: http
      port: 8080
      targetPort: http
      {{- if .Values.secure.enabled }}
      appProtocol: https
      {{- end }}
