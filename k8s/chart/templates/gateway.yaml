{{- if .Values.gateway.enabled }}
{{- $name := include "holdfast.name" . }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
{{ include "holdfast.metadata" (dict "root" . "annotations" .Values.gateway.annotations) }}
spec:
  parentRefs:
    - name: {{ quote .Values.gateway.name }}
      namespace: {{ quote .Values.gateway.namespace }}
  hostnames: [{{ quote .Values.gateway.host }}]
  rules:
    - matches:
        - path:
            type: PathPrefix
            value: /
      timeouts:
        request: 0s
      backendRefs:
        - name: {{ $name }}
          port: {{ include "holdfast.servicePort" . }}
{{- if .Values.secure.enabled }}
---
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
{{ include "holdfast.metadata" (dict "root" .) }}
spec:
  targetRefs:
    - group: ""
      kind: Service
      name: {{ $name }}
  validation:
    hostname: {{ $name }}
    caCertificateRefs:
      - group: ""
        kind: ConfigMap
        name: {{ $name }}-ca
{{- end }}
{{- end }}
