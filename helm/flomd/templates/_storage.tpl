{{/* "true" if each pod has a volume. Only an explicit cluster.enabled: false selects memory. */}}
{{- define "flomd.persistent" -}}
{{- if ne (toString .Values.cluster.enabled) "false" -}}true{{- end -}}
{{- end -}}

{{/* The number of pods while the release is running. */}}
{{- define "flomd.nodes" -}}
{{- if .Values.cluster.enabled -}}{{- default 3 .Values.cluster.nodes | int -}}{{- else -}}1{{- end -}}
{{- end -}}

{{/* "true" if the release has several pods, of which a majority must keep running. */}}
{{- define "flomd.replicated" -}}
{{- if gt (include "flomd.nodes" . | int) 1 -}}true{{- end -}}
{{- end -}}

{{/* The server's data directory on the pod's volume. */}}
{{- define "flomd.dataDirectory" -}}
/var/lib/flomd/node
{{- end -}}

{{/*
The variables that tell a single server where to keep its locks, as a list. They are not in the ConfigMap, because a
tool that only renders templates updates it even if Kubernetes refuses to add or remove the volume.
*/}}
{{- define "flomd.storageEnv" -}}
{{- if not (include "flomd.persistent" .) }}
{{- if not (include "flomd.setting" (list . .Values.config "flom.cluster.data-directory")) }}
- name: FLOM_CLUSTER_STORAGE
  value: memory
{{- end }}
{{- else if not .Values.cluster.enabled }}
# The server has the name of a cluster's first node, so that it can grow. With port 0, it needs no secret.
- name: FLOM_CLUSTER_MEMBERS
  value: {{ printf "%s-0=127.0.0.1:0" (include "flomd.fullname" .) | quote }}
- name: FLOM_CLUSTER_DATADIRECTORY
  value: {{ include "flomd.dataDirectory" . }}
{{- end }}
{{- end -}}

{{/* Rejects values that contradict the volume or the single pod. A copy of the default settings is accepted. */}}
{{- define "flomd.refuseOtherStorage" -}}
{{- if include "flomd.persistent" . -}}
  {{- if eq (include "flomd.setting" (list . .Values.config "flom.cluster.storage")) "memory" -}}
    {{- fail "flom.cluster.storage: memory cannot be set here; set cluster.enabled to false" -}}
  {{- end -}}
  {{- if not .Values.cluster.enabled -}}
    {{- if gt (int .Values.cluster.nodes) 1 -}}
      {{- fail (printf "cluster.nodes: %d has no effect on a single server. Set cluster.enabled to true, or remove the number" (int .Values.cluster.nodes)) -}}
    {{- end -}}
    {{- range $name := list "flom.cluster.members" "flom.cluster.node" "flom.cluster.data-directory" -}}
      {{- if include "flomd.setting" (list $ $.Values.config $name) -}}
        {{- fail (printf "%s: cannot be set here, because the chart provides the server's volume. Remove the setting, or set cluster.enabled to false to keep your own storage" $name) -}}
      {{- end -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- end -}}
