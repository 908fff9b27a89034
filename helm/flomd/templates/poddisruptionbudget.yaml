{{- include "flomd.defaults" . -}}
{{- if or .Values.podDisruptionBudget.enabled (include "flomd.replicated" .) }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "flomd.metadata" (dict "root" .) | nindent 2 }}
spec:
  maxUnavailable: {{ include "flomd.maxUnavailable" . }}
  {{- if include "flomd.replicated" . }}
  # An unready pod may be the one that the others need to regain their quorum.
  unhealthyPodEvictionPolicy: IfHealthyBudget
  {{- else }}
  # An unready pod serves no clients, so it need not block an eviction.
  unhealthyPodEvictionPolicy: AlwaysAllow
  {{- end }}
  selector:
    matchLabels:
      {{- include "flomd.selectorLabels" . | nindent 6 }}
{{- end }}
