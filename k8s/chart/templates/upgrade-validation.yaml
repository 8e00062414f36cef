{{- /* Rejects changes that a rolling update cannot apply to the running release. Renders nothing. */}}

{{- /* Takes a quantity. The API server normalizes them, for example 1.5Gi to 1536Mi. */}}
{{- define "holdfast.bytes" }}
{{- $unit := regexFind "[A-Za-z]*$" . }}
{{- $bytes := trimSuffix $unit . | float64 }}
{{- if eq $unit "m" }}{{ $bytes = divf $bytes 1000 }}{{ end }}
{{- range until (get (dict "k" 1 "K" 1 "M" 2 "G" 3 "T" 4 "P" 5 "E" 6) (trunc 1 $unit) | int) }}
{{- $bytes = mulf $bytes (hasSuffix "i" $unit | ternary 1024 1000) }}
{{- end }}
{{- printf "%.0f" $bytes }}
{{- end }}

{{- $name := include "holdfast.name" . }}
{{- $replicas := int .Values.replicas }}
{{- $pods := include "holdfast.runningPods" . | fromJson }}

{{- /* A removed node is not ready. Neither is a member during an outage, so the remaining pods must be ready. */}}
{{- range $podName, $pod := $pods }}
{{- if and (ge (splitList "-" $podName | last | int) $replicas) (not $pod.metadata.deletionTimestamp) }}
{{- if include "holdfast.ready" $pod }}
{{- fail (printf "replicas=%d would stop %s, which is still a member of the cluster: keep the current number of replicas, or remove the node first (k8s/README.md, \"Fewer nodes\")" $replicas $podName) }}
{{- end }}
{{- range until $replicas }}
{{- if not (include "holdfast.ready" (get $pods (printf "%s-%d" $name .) | default dict)) }}
{{- fail (printf "replicas=%d would stop %s while %s-%d is not ready: keep the current number of replicas until it is" $replicas $podName $name .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- range $pods }}
{{- range .spec.containers }}
{{- if and (eq .name "holdfast") (gt $replicas 1) }}
{{- /* Not the scheme of a probe, which a service mesh may rewrite. */}}
{{- $secure := false }}
{{- range .volumeMounts }}
{{- if and (eq .name "tls") (eq .mountPath "/etc/holdfast/tls") }}{{ $secure = true }}{{ end }}
{{- end }}
{{- $wanted := $.Values.secure.enabled }}
{{- range $.Values.extraVolumeMounts }}
{{- if and (eq .name "tls") (eq .mountPath "/etc/holdfast/tls") }}{{ $wanted = $secure }}{{ end }}
{{- end }}
{{- if ne $secure $wanted }}
{{- fail (printf "secure.enabled cannot change while nodes run, because nodes with and without TLS cannot communicate: set secure.enabled=%t, or replace all pods together, which keeps the data (k8s/README.md, \"Securing a running cluster\")" $secure) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- if .Release.IsUpgrade }}
{{- range dig "spec" "volumeClaimTemplates" list (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- $size := .spec.resources.requests.storage }}
{{- $class := .spec.storageClassName | default "" }}
{{- if or (ne (include "holdfast.bytes" $size) (include "holdfast.bytes" $.Values.storage.size)) (ne $class ($.Values.storage.className | default "")) }}
{{- fail (printf "the storage of a StatefulSet is immutable: set storage.size=%s and storage.className=%q, or recreate the StatefulSet while its pods keep running (k8s/README.md, \"A larger volume\")" $size $class) }}
{{- end }}
{{- end }}
{{- end }}
