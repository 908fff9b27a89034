{{/* The container's environment variables, as a list. */}}
{{- define "flomd.env" -}}
{{- $secrets := dict -}}
{{- include "flomd.secrets" (dict "root" . "into" $secrets) -}}
{{- $url := printf "%s://127.0.0.1:%d" (include "flomd.scheme" (list . "http") | lower) (int .Values.service.httpPort) -}}
{{- if ne $url "http://127.0.0.1:8080" }}
# Used by the flom command in this container.
- name: FLOM_SHOW_URL
  value: {{ $url }}
{{- end }}
{{- include "flomd.storageEnv" . }}
{{- if include "flomd.persistent" . }}
- name: FLOM_CLUSTER_NODE
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
{{- end }}
{{- with $secrets.ofNodes }}
- name: FLOM_CLUSTER_SECRET
  valueFrom:
    secretKeyRef:
      name: {{ . | quote }}
      key: secret
{{- end }}
{{- if include "flomd.hostNetwork" . }}
- name: {{ include "flomd.hostIpVariable" . }}
  valueFrom:
    fieldRef:
      fieldPath: status.hostIP
{{- end }}
{{- with .Values.javaOpts }}
- name: JAVA_OPTS
  value: {{ . | quote }}
{{- end }}
{{- end -}}

{{/* The chart's init containers, as a list. While one runs, the volume is mounted and the server is stopped. */}}
{{- define "flomd.initContainers" -}}
{{- if .Values.cluster.paused }}
- name: paused
  image: {{ include "flomd.image" . | quote }}
  imagePullPolicy: {{ .Values.image.pullPolicy }}
  # It never succeeds, because Kubernetes would then start the server.
  command: [sh, -c, "trap 'kill $!' TERM; sleep infinity & wait; exit 1"]
  securityContext: {{ toJson .Values.securityContext }}
  resources: {{ toJson .Values.resources }}
  volumeMounts: [{name: data, mountPath: /var/lib/flomd}]
{{- end }}
{{- end -}}

{{/* The container's volume mounts, as a list. */}}
{{- define "flomd.volumeMounts" -}}
{{- $secrets := dict -}}
{{- include "flomd.secrets" (dict "root" . "into" $secrets) -}}
- name: config
  mountPath: /config
  readOnly: true
{{- if $secrets.tokens }}
- name: tokens
  mountPath: /etc/flomd/tokens
  readOnly: true
{{- end }}
{{- if include "flomd.tlsSecret" . }}
- name: tls
  mountPath: /etc/flomd/tls
  readOnly: true
{{- end }}
{{- if .Values.tls.clientsSecret }}
- name: clients
  mountPath: /etc/flomd/clients
  readOnly: true
{{- end }}
{{- if .Values.tokens.clientTokenSecret }}
- name: client-token
  mountPath: /etc/flomd/client-token
  readOnly: true
{{- end }}
- name: tmp
  mountPath: /tmp
{{- if include "flomd.persistent" . }}
- name: data
  mountPath: /var/lib/flomd
{{- end }}
{{- end -}}

{{/* The volumes that are identical in every pod, as a list. */}}
{{- define "flomd.volumes" -}}
{{- $secrets := dict -}}
{{- include "flomd.secrets" (dict "root" . "into" $secrets) -}}
- name: config
  configMap:
    name: {{ include "flomd.fullname" . | quote }}
{{- if $secrets.tokens }}
- name: tokens
  secret:
    secretName: {{ include "flomd.tokensSecret" . | quote }}
    # The pod starts and serves locks even if this Secret is missing.
    optional: true
{{- end }}
{{- with include "flomd.tlsSecret" . }}
- name: tls
  secret:
    secretName: {{ . | quote }}
{{- end }}
{{- with .Values.tls.clientsSecret }}
- name: clients
  secret:
    secretName: {{ . | quote }}
{{- end }}
{{- with .Values.tokens.clientTokenSecret }}
- name: client-token
  secret:
    secretName: {{ . | quote }}
    # A mistake in this Secret must not stop the lock port. The server logs that the token is missing.
    optional: true
{{- end }}
- name: tmp
  emptyDir:
    sizeLimit: 64Mi
{{- end -}}

{{/*
The topology spread constraints, as a list. A cluster spreads across zones by default. A constraint without a selector
gets the chart's selector, because it would otherwise match no pods.
*/}}
{{- define "flomd.spread" -}}
{{- $constraints := .Values.topologySpreadConstraints -}}
{{- if and .Values.cluster.enabled (not $constraints) -}}
{{- $constraints = list (dict "maxSkew" 1 "topologyKey" "topology.kubernetes.io/zone" "whenUnsatisfiable" "ScheduleAnyway") -}}
{{- end -}}
{{- $selector := dict "matchLabels" (include "flomd.selectorLabels" . | fromYaml) -}}
{{- range $constraints }}
- {{ ternary . (set (deepCopy .) "labelSelector" $selector) (hasKey . "labelSelector") | toYaml | nindent 2 | trim }}
{{- end -}}
{{- end -}}

{{/* The number of pods that may be evicted at once. */}}
{{- define "flomd.maxUnavailable" -}}
{{- default (ternary 1 0 (eq (include "flomd.replicated" .) "true")) .Values.podDisruptionBudget.maxUnavailable -}}
{{- end -}}

{{/* The maximum seconds that a terminating pod waits to preserve the quorum, or 0 if it does not wait. */}}
{{- define "flomd.majorityWait" -}}
{{- ternary (int .Values.cluster.majorityWaitSeconds) 0 (eq (include "flomd.replicated" .) "true") -}}
{{- end -}}

{{/*
The update strategy. With the feature gate MaxUnavailableStatefulSet, Kubernetes replaces a pod only while fewer than
maxUnavailable pods are unready, so a single pod that is paused or failing needs the value 2. Without the gate,
Kubernetes drops the field. Tools that only render templates do not get it, because they would report that as drift.
*/}}
{{- define "flomd.updateStrategy" -}}
{{- $strategy := deepCopy .Values.updateStrategy -}}
{{- $hasCluster := lookup "apps/v1" "StatefulSet" .Release.Namespace "" -}}
{{- if and $hasCluster (eq $strategy.type "RollingUpdate") (not (include "flomd.replicated" .)) -}}
{{- /* Helm removes only the fields that it has set, and a partition that Kubernetes added would prevent OnDelete. */ -}}
{{- $_ := set $strategy "rollingUpdate" (mergeOverwrite (dict "maxUnavailable" 2 "partition" 0) (default dict $strategy.rollingUpdate)) -}}
{{- end -}}
{{- toYaml $strategy -}}
{{- end -}}
