{{- include "flomd.defaults" . -}}
apiVersion: v1
kind: Service
metadata:
  {{- include "flomd.metadata" (dict "root" . "annotations" .Values.service.annotations) | nindent 2 }}
spec:
  type: ClusterIP
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  selector:
    {{- include "flomd.selectorLabels" . | nindent 4 }}
  ports:
    - name: locks
      port: {{ .Values.service.lockPort }}
      targetPort: locks
      protocol: TCP
    - name: http
      port: {{ .Values.service.httpPort }}
      targetPort: http
      protocol: TCP
      appProtocol: {{ include "flomd.scheme" (list . "http") | lower }}
    {{- if gt (int .Values.service.managementPort) 0 }}
    - name: management
      port: {{ .Values.service.managementPort }}
      targetPort: management
      protocol: TCP
      appProtocol: {{ include "flomd.scheme" (list . "management") | lower }}
    {{- end }}
{{- if ne .Values.service.type "ClusterIP" }}
---
apiVersion: v1
kind: Service
metadata:
  {{- include "flomd.metadata" (dict "root" . "suffix" "-external" "component" "external" "annotations" .Values.service.externalAnnotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type | quote }}
  externalTrafficPolicy: {{ .Values.service.externalTrafficPolicy | quote }}
  {{- with .Values.service.ipFamilyPolicy }}
  ipFamilyPolicy: {{ . }}
  {{- end }}
  {{- if eq .Values.service.type "LoadBalancer" }}
  {{- with .Values.service.loadBalancerClass }}
  loadBalancerClass: {{ . | quote }}
  {{- end }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  selector:
    {{- include "flomd.selectorLabels" . | nindent 4 }}
  ports:
    - name: locks
      port: {{ .Values.service.lockPort }}
      targetPort: locks
      protocol: TCP
      {{- if gt (int .Values.service.nodePort) 0 }}
      nodePort: {{ .Values.service.nodePort }}
      {{- end }}
    {{- if .Values.tls.clientsSecret }}
    - name: http
      port: {{ .Values.service.httpPort }}
      targetPort: http
      protocol: TCP
    {{- end }}
{{- end }}
