{{- include "flomd.defaults" . -}}
{{- if and .Values.tls.issuer (not .Values.tls.existingSecret) }}
# cert-manager creates the Secret and renews the certificate.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  {{- include "flomd.metadata" (dict "root" .) | nindent 2 }}
spec:
  secretName: {{ include "flomd.tlsSecret" . | quote }}
  issuerRef:
    name: {{ .Values.tls.issuer | quote }}
    kind: {{ .Values.tls.issuerKind | quote }}
  # Java refuses a certificate without a subject.
  commonName: {{ include "flomd.fullname" . | quote }}
  dnsNames:
    {{- range include "flomd.hostNames" . | fromYamlArray }}
    - {{ replace "${FLOM_CLUSTER_NODE}" "*" . | toYaml }}
    {{- end }}
  # The helm test pod uses this certificate as its client certificate.
  usages:
    - digital signature
    - key encipherment
    - server auth
    - client auth
{{- end }}
