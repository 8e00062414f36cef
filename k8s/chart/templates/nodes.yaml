{{- if lt (int .Values.replicas) (int .Values.founders) }}
{{- fail (printf "replicas is %v, but %v pods form the cluster: raise replicas, or set founders before the first start" .Values.replicas .Values.founders) }}
{{- end }}
{{- $settings := dict }}
{{- range (index (fromYaml (.Files.Get "base/kustomization.yaml")).configMapGenerator 0).literals }}
{{- $setting := splitn "=" 2 . }}
{{- $_ := set $settings $setting._0 $setting._1 }}
{{- end }}
{{- $scheme := "http" }}
{{- if .Values.secure.enabled }}
{{- $scheme = "https" }}
{{- $_ := mergeOverwrite $settings (fromYaml (.Files.Get "components/secure/asks-for-keys.yaml")).data }}
{{- end }}
{{- $members := list }}
{{- range until (int .Values.founders) }}
{{- $pod := printf "holdfast-%d" . }}
{{- $host := printf "%s.holdfast-peers" $pod }}
{{- $members = append $members (printf "%s/%s:7080/%s://%s:8080" $pod $host $scheme $host) }}
{{- end }}
{{- $_ := set $settings "HOLDFAST_CLUSTER_MEMBERS" (join "," $members) }}
{{- range $name, $value := .Values.settings }}{{ $_ := set $settings $name (kindIs "string" $value | ternary $value (toJson $value)) }}{{ end }}
{{- $set := fromYaml (.Files.Get "base/statefulset.yaml") }}
{{- $pod := $set.spec.template.spec }}
{{- $node := index $pod.containers 0 }}
{{- $_ := set $set.spec "replicas" (int .Values.replicas) }}
{{- /* A change of the settings rolls the pods. */}}
{{- $_ := set $set.spec.template.metadata "annotations" (dict "holdfast/settings" (toJson $settings | sha256sum | trunc 16)) }}
{{- $tag := .Values.image.digest | empty | ternary (printf ":%s" .Values.image.tag) (printf "@%s" .Values.image.digest) }}
{{- $_ := set $node "image" (print .Values.image.repository $tag) }}
{{- /* Kubernetes refuses a request above its limit. */}}
{{- with dig "requests" "memory" "" .Values.resources | default (dig "limits" "memory" "" .Values.resources) }}
{{- $_ := set $node.resources.requests "memory" . }}
{{- $_ := set $node.resources.limits "memory" . }}
{{- end }}
{{- $_ := mergeOverwrite $node.resources .Values.resources }}
{{- include "holdfast.schedule" (dict "pod" $pod "values" .Values) }}
{{- $claim := (index $set.spec.volumeClaimTemplates 0).spec }}
{{- $_ := set $claim.resources.requests "storage" .Values.storage.size }}
{{- with .Values.storage.className }}{{ $_ := set $claim "storageClassName" . }}{{ end }}
{{- if .Values.secure.enabled }}
{{- $patch := (fromYaml (.Files.Get "components/secure/has-secrets.yaml")).spec.template.spec }}
{{- include "holdfast.patchPod" (dict "pod" $pod "patch" $patch) }}
{{- include "holdfast.secret" (dict "volumes" $pod.volumes "name" "keys" "secret" .Values.secure.keysSecret) }}
{{- include "holdfast.secret" (dict "volumes" $pod.volumes "name" "tls" "secret" .Values.secure.tlsSecret) }}
{{- end }}
{{- if .Values.anyUser }}{{ include "holdfast.anyUser" $pod }}{{ end }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: holdfast
data:
  {{- toYaml $settings | nindent 2 }}
---
{{ toYaml $set }}
---
{{ .Files.Get "base/services.yaml" }}
---
{{ .Files.Get "base/disruption-budget.yaml" }}
---
{{ .Files.Get "base/network-policy.yaml" }}
