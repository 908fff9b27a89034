{{- include "flomd.defaults" . -}}
{{- if or .Values.podDisruptionBudget.enabled .Values.cluster.enabled }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "flomd.metadata" (dict "root" .) | nindent 2 }}
spec:
  maxUnavailable: {{ include "flomd.maxUnavailable" . }}
  {{- if .Values.cluster.enabled }}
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
