{{/* The pod template of the StatefulSet. */}}
{{- define "flomd.podTemplate" -}}
{{- $hostNetwork := include "flomd.hostNetwork" . -}}
{{- $metersPort := include "flomd.metersPort" . -}}
{{- $cluster := .Values.cluster.enabled -}}
{{- $majorityWait := include "flomd.majorityWait" . | int -}}
metadata:
  # The version labels are omitted here, because any change to the pod template restarts the pods.
  labels:
    {{- mergeOverwrite (include "flomd.selectorLabels" . | fromYaml) .Values.commonLabels .Values.podLabels | toYaml | nindent 4 }}
  annotations:
    {{- mergeOverwrite (dict "checksum/config" (include "flomd.config" . | sha256sum)) .Values.podAnnotations | toYaml | nindent 4 }}
spec:
  serviceAccountName: {{ include "flomd.serviceAccountName" . | quote }}
  automountServiceAccountToken: false
  enableServiceLinks: false
  {{- with include "flomd.imagePullSecrets" . }}
  {{- . | nindent 2 }}
  {{- end }}
  {{- if $hostNetwork }}
  hostNetwork: true
  dnsPolicy: ClusterFirstWithHostNet
  {{- end }}
  {{- with .Values.priorityClassName }}
  priorityClassName: {{ . | quote }}
  {{- end }}
  {{- with .Values.podSecurityContext }}
  securityContext:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  terminationGracePeriodSeconds: {{ add .Values.terminationGracePeriodSeconds $majorityWait }}
  {{- with concat .Values.initContainers (include "flomd.initContainers" . | fromYamlArray) }}
  initContainers:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  containers:
    - name: flomd
      image: {{ include "flomd.image" . | quote }}
      imagePullPolicy: {{ .Values.image.pullPolicy }}
      {{- with .Values.securityContext }}
      securityContext:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with concat (include "flomd.env" . | fromYamlArray) .Values.extraEnv }}
      env:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.extraEnvFrom }}
      envFrom:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      ports:
        - name: locks
          containerPort: {{ .Values.service.lockPort }}
          {{- if $hostNetwork }}
          hostPort: {{ .Values.service.lockPort }}
          {{- end }}
          protocol: TCP
        {{- if $hostNetwork }}
        - name: discovery
          containerPort: {{ .Values.discovery.multicastPort }}
          hostPort: {{ .Values.discovery.multicastPort }}
          protocol: UDP
        {{- end }}
        - name: http
          containerPort: {{ .Values.service.httpPort }}
          {{- if $hostNetwork }}
          hostPort: {{ .Values.service.httpPort }}
          {{- end }}
          protocol: TCP
        {{- if $cluster }}
        - name: nodes
          containerPort: {{ .Values.cluster.port }}
          {{- if $hostNetwork }}
          hostPort: {{ .Values.cluster.port }}
          {{- end }}
          protocol: TCP
        {{- end }}
        {{- if gt (int .Values.service.managementPort) 0 }}
        - name: management
          containerPort: {{ .Values.service.managementPort }}
          {{- if $hostNetwork }}
          hostPort: {{ .Values.service.managementPort }}
          {{- end }}
          protocol: TCP
        {{- end }}
      startupProbe:
        httpGet:
          path: /actuator/health/liveness
          port: {{ $metersPort }}
          scheme: {{ include "flomd.scheme" (list . $metersPort) }}
        {{- toYaml .Values.startupProbe | nindent 8 }}
        {{- if $majorityWait }}
        terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
        {{- end }}
      livenessProbe:
        httpGet:
          path: /actuator/health/liveness
          port: {{ $metersPort }}
          scheme: {{ include "flomd.scheme" (list . $metersPort) }}
        {{- toYaml .Values.livenessProbe | nindent 8 }}
        {{- if $majorityWait }}
        terminationGracePeriodSeconds: {{ int .Values.terminationGracePeriodSeconds }}
        {{- end }}
      readinessProbe:
        httpGet:
          path: /actuator/health/readiness
          port: {{ $metersPort }}
          scheme: {{ include "flomd.scheme" (list . $metersPort) }}
        {{- toYaml .Values.readinessProbe | nindent 8 }}
      {{- if $majorityWait }}
      {{- $domain := printf "%s.svc.%s" .Release.Namespace .Values.clusterDomain }}
      lifecycle:
        preStop:
          exec:
            command:
              - bash
              - -c
              - |
                {{- .Files.Get "files/await-majority.sh" | nindent 16 }}
              - await-majority
              - {{ include "flomd.scheme" (list . $metersPort) }}
              - {{ get .Values.service (printf "%sPort" $metersPort) | int | quote }}
              - {{ printf "%s-ready.%s" (include "flomd.fullname" .) $domain | quote }}
              - {{ printf "%s-nodes.%s" (include "flomd.fullname" .) $domain | quote }}
              - {{ int .Values.preStopSeconds | quote }}
              - {{ quote $majorityWait }}
      {{- else if gt (int .Values.preStopSeconds) 0 }}
      lifecycle:
        preStop:
          sleep:
            seconds: {{ .Values.preStopSeconds }}
      {{- end }}
      {{- with .Values.resources }}
      resources:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumeMounts:
        {{- concat (include "flomd.volumeMounts" . | fromYamlArray) .Values.extraVolumeMounts | toYaml | nindent 8 }}
    {{- with .Values.extraContainers }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  volumes:
    {{- concat (include "flomd.volumes" . | fromYamlArray) .Values.extraVolumes | toYaml | nindent 4 }}
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with include "flomd.affinity" . | fromYaml }}
  affinity:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with include "flomd.spread" . | fromYamlArray }}
  topologySpreadConstraints:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end -}}
