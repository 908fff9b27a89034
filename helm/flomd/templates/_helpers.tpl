{{/* Name of the chart, for labels. */}}
{{- define "flomd.name" -}}
{{- default .Chart.Name .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* The base name of all objects. It is limited to 50 characters, so that it fits into 63 with any suffix. */}}
{{- define "flomd.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 50 | trimSuffix "-" -}}
{{- else -}}
{{- $name := include "flomd.name" . -}}
{{- ternary .Release.Name (printf "%s-%s" .Release.Name $name) (contains $name .Release.Name) | trunc 50 | trimSuffix "-" -}}
{{- end -}}
{{- end -}}

{{/* The labels that select this release's pods. An upgrade must not change them. */}}
{{- define "flomd.selectorLabels" -}}
app.kubernetes.io/name: {{ include "flomd.name" . | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/component: server
{{- end -}}

{{/* The metadata of an object. Argument: a dict with root, and optionally name or suffix, component, labels and annotations. */}}
{{- define "flomd.metadata" -}}
{{- $root := .root -}}
{{- $labels := dict
    "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_" | trunc 63 | trimSuffix "-")
    "app.kubernetes.io/version" $root.Chart.AppVersion
    "app.kubernetes.io/managed-by" $root.Release.Service -}}
{{- $own := include "flomd.selectorLabels" $root | fromYaml -}}
{{- $component := dict "app.kubernetes.io/component" (default "server" .component) -}}
name: {{ default (printf "%s%s" (include "flomd.fullname" $root) (default "" .suffix)) .name | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- mergeOverwrite $labels $own $component $root.Values.commonLabels (default dict .labels) | toYaml | nindent 2 }}
{{- with .annotations }}
annotations:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}

{{- define "flomd.serviceAccountName" -}}
{{- default (ternary (include "flomd.fullname" .) "default" .Values.serviceAccount.create) .Values.serviceAccount.name -}}
{{- end -}}

{{/*
The image reference. A configured registry replaces the repository's own registry, which is recognized by a dot or a
port.
*/}}
{{- define "flomd.image" -}}
{{- $image := .Values.image -}}
{{- $name := $image.repository -}}
{{- with default $image.registry .Values.global.imageRegistry -}}
{{- $name = printf "%s/%s" (trimSuffix "/" .) (regexReplaceAll "^(localhost|[^/]*[.:][^/]*)/" $name "") -}}
{{- end -}}
{{- $name }}{{ ternary (printf "@%s" $image.digest) (printf ":%s" (default .Chart.AppVersion $image.tag)) (ne $image.digest "") -}}
{{- end -}}

{{/* The image pull Secrets, without duplicates. */}}
{{- define "flomd.imagePullSecrets" -}}
{{- $secrets := .Values.imagePullSecrets -}}
{{- range .Values.global.imagePullSecrets -}}
{{- $secrets = append $secrets (ternary . (dict "name" .) (kindIs "map" .)) -}}
{{- end -}}
{{- with $secrets | uniq -}}
imagePullSecrets:
  {{- toYaml . | nindent 2 }}
{{- end -}}
{{- end -}}

{{/* "true" if the pods use host networking. */}}
{{- define "flomd.hostNetwork" -}}
{{- if eq .Values.discovery.mode "hostNetwork" -}}true{{- end -}}
{{- end -}}

{{/*
The pods' affinity. A cluster's pods prefer separate hosts, unless .Values.affinity has its own podAntiAffinity. With
host networking, separate hosts are required, because the pods bind the same ports.
*/}}
{{- define "flomd.affinity" -}}
{{- $affinity := deepCopy .Values.affinity -}}
{{- if and .Values.cluster.enabled (not (hasKey $affinity "podAntiAffinity")) -}}
{{- $labels := include "flomd.selectorLabels" . | fromYaml -}}
{{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" $labels) -}}
{{- $required := dict "requiredDuringSchedulingIgnoredDuringExecution" (list $apart) -}}
{{- $preferred := dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $apart)) -}}
{{- $_ := set $affinity "podAntiAffinity" (ternary $required $preferred (eq .Values.discovery.mode "hostNetwork")) -}}
{{- end -}}
{{- with $affinity -}}{{- toYaml . -}}{{- end -}}
{{- end -}}

{{/* The name and number of the port that serves health checks and metrics. */}}
{{- define "flomd.metersPort" -}}
{{- ternary "management" "http" (gt (int .Values.service.managementPort) 0) -}}
{{- end -}}

{{/* The drain timeout: the part of the grace period that the other steps of the shutdown do not need. */}}
{{- define "flomd.drainTime" -}}
{{- printf "%ds" (sub (int .Values.terminationGracePeriodSeconds) (add 10 (int .Values.preStopSeconds))) -}}
{{- end -}}

{{/* The server's shutdown timeout, as a Spring duration. */}}
{{- define "flomd.stopTime" -}}
{{- printf "%ds" (sub (int .Values.terminationGracePeriodSeconds) (add 5 (int .Values.preStopSeconds))) -}}
{{- end -}}
