{{- include "flomd.defaults" . -}}
{{- if .Values.networkPolicy.enabled }}
{{- $separate := gt (int .Values.service.managementPort) 0 }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "flomd.metadata" (dict "root" .) | nindent 2 }}
spec:
  podSelector:
    matchLabels:
      {{- include "flomd.selectorLabels" . | nindent 6 }}
  policyTypes:
    - Ingress
    - Egress
  ingress:
    # The helm test pod.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: {{ include "flomd.name" . | quote }}
              app.kubernetes.io/instance: {{ .Release.Name | quote }}
              app.kubernetes.io/component: test
      ports:
        - port: locks
          protocol: TCP
        - port: http
          protocol: TCP
        {{- if $separate }}
        - port: management
          protocol: TCP
        {{- end }}
    {{- if .Values.cluster.enabled }}
    # The other nodes.
    - from:
        - podSelector:
            matchLabels:
              {{- include "flomd.selectorLabels" . | nindent 14 }}
      ports:
        - port: nodes
          protocol: TCP
    {{- end }}
    {{- with .Values.networkPolicy.lockFrom }}
    # Lock clients.
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: locks
          protocol: TCP
        {{- if include "flomd.hasClientToken" $ }}
        - port: http
          protocol: TCP
        {{- end }}
    {{- end }}
    {{- $scrapeFrom := .Values.networkPolicy.scrapeFrom }}
    {{- if and .Values.serviceMonitor.enabled (not $scrapeFrom) }}
    {{- $prometheus := dict "matchLabels" (dict "app.kubernetes.io/name" "prometheus") }}
    {{- $scrapeFrom = list (dict "namespaceSelector" dict "podSelector" $prometheus) }}
    {{- end }}
    {{- with $scrapeFrom }}
    # Scrapers.
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: {{ include "flomd.metersPort" $ }}
          protocol: TCP
    {{- end }}
    {{- with .Values.networkPolicy.adminFrom }}
    # Administrators.
    - from:
        {{- toYaml . | nindent 8 }}
      ports:
        - port: http
          protocol: TCP
        {{- if $separate }}
        - port: management
          protocol: TCP
        {{- end }}
    {{- end }}
  {{- if .Values.cluster.enabled }}
  egress:
    # The other nodes, and DNS to resolve their names.
    - to:
        - podSelector:
            matchLabels:
              {{- include "flomd.selectorLabels" . | nindent 14 }}
      ports:
        - port: nodes
          protocol: TCP
    # OpenShift's DNS uses the second port.
    - ports:
        {{- range list 53 5353 }}
        - port: {{ . }}
          protocol: UDP
        - port: {{ . }}
          protocol: TCP
        {{- end }}
    {{- with .Values.networkPolicy.egress }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- else }}
  egress:
    {{- toYaml .Values.networkPolicy.egress | nindent 4 }}
  {{- end }}
{{- end }}
