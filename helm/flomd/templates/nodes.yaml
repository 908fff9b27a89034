{{- include "flomd.defaults" . -}}
{{- if .Values.cluster.enabled }}
# Gives each node a stable DNS name. The nodes need these names before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "flomd.metadata" (dict "root" . "suffix" "-nodes" "component" "nodes") | nindent 2 }}
spec:
  type: ClusterIP
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "flomd.selectorLabels" . | nindent 4 }}
  ports:
    - name: nodes
      port: {{ .Values.cluster.port }}
      targetPort: nodes
      protocol: TCP
{{- end }}
{{- if include "flomd.majorityWait" . | int }}
---
# Resolves to the ready pods that are not terminating. A stopping node counts them, so that pods that are deleted together do not wait for each other.
apiVersion: v1
kind: Service
metadata:
  {{- include "flomd.metadata" (dict "root" . "suffix" "-ready" "component" "nodes") | nindent 2 }}
spec:
  type: ClusterIP
  clusterIP: None
  selector:
    {{- include "flomd.selectorLabels" . | nindent 4 }}
  ports:
    - name: nodes
      port: {{ .Values.cluster.port }}
      targetPort: nodes
      protocol: TCP
{{- end }}
