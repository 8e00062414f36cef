{{- if .Values.secure.issuerRef }}
{{- $name := include "holdfast.name" . }}
apiVersion: cert-manager.io/v1
kind: Certificate
{{ include "holdfast.metadata" (dict "root" .) }}
spec:
  secretName: {{ quote .Values.secure.tlsSecret }}
  issuerRef:
    {{- toYaml .Values.secure.issuerRef | nindent 4 }}
  commonName: {{ $name }}
  usages: ["digital signature", "server auth", "client auth"]
  privateKey:
    algorithm: ECDSA
    encoding: PKCS8
  dnsNames:
    - localhost
    - {{ $name }}
    - {{ $name }}.{{ .Release.Namespace }}
    - {{ $name }}.{{ .Release.Namespace }}.svc
    - {{ $name }}.{{ .Release.Namespace }}.svc.cluster.local
    {{- range until (int .Values.replicas) }}
    - {{ $name }}-{{ . }}.{{ $name }}-peers
    {{- end }}
    {{- with .Values.secure.dnsNames }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
