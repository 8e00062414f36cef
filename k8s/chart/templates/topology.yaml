{{- /* Before Kubernetes 1.35, pods lack the topology labels of their node, so an init container reads them from the API. */}}
{{- define "holdfast.topologyContainer" -}}
- name: topology
  {{- include "holdfast.scriptContainer" .Values.topology.image | nindent 2 }}
  command:
    - /bin/sh
    - -c
    - |
      {{- /* Kubernetes expands $(NAME) in a command, and reads $$ as $. */}}
      {{- .Files.Get "scripts/topology" | replace "$" "$$" | trim | nindent 6 }}
  env:
    - name: NODE
      valueFrom:
        fieldRef:
          fieldPath: spec.nodeName
    - name: NODE_URL
      value: https://kubernetes.default.svc/api/v1/nodes/$(NODE)
    - name: CREDENTIALS
      value: /credentials
    - name: PROPERTIES
      value: /topology/node.properties
  volumeMounts:
    - name: topology
      mountPath: /topology
    - name: topology-credentials
      mountPath: /credentials
      readOnly: true
{{- end }}

{{- define "holdfast.topologyVolumes" -}}
- name: topology
  emptyDir:
    sizeLimit: 1Mi
- name: topology-credentials
  projected:
    sources:
      - serviceAccountToken:
          path: token
      - configMap:
          name: kube-root-ca.crt
{{- end }}

{{- if (.Values.topology).fromApi }}
{{- /* These objects have no namespace, so their names include it. */}}
{{- $suffix := printf "topology-%s" .Release.Namespace }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
{{ include "holdfast.metadata" (dict "root" . "suffix" $suffix "clusterScoped" true) }}
rules:
  - apiGroups: [""]
    resources: ["nodes"]
    verbs: ["get"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
{{ include "holdfast.metadata" (dict "root" . "suffix" $suffix "clusterScoped" true) }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ include "holdfast.name" . }}-{{ $suffix }}
subjects:
  - kind: ServiceAccount
    name: {{ include "holdfast.serviceAccount" . | quote }}
    namespace: {{ quote .Release.Namespace }}
{{- end }}
