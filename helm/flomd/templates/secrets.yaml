{{- include "flomd.defaults" . -}}
{{- $secrets := dict -}}
{{- include "flomd.secrets" (dict "root" . "into" $secrets) -}}
{{- if and $secrets.tokens (not .Values.tokens.existingSecret) -}}
{{- /* The HTTP tokens. The server picks up a changed token within minutes. */ -}}
{{- include "flomd.generatedSecret" (dict "root" . "suffix" "-tokens" "value" "tokens.existingSecret" "texts" $secrets.tokens "unused" $secrets.unused) -}}
{{- end -}}
{{- if and $secrets.ofNodes (not (and .Values.cluster.enabled .Values.cluster.secretName)) -}}
{{- /*
Nodes with different secrets reject each other. A generated secret is immutable, so that a tool that cannot look it up
fails instead of replacing it.
*/ -}}
{{- include "flomd.generatedSecret" (dict "root" . "suffix" "-nodes" "component" "nodes" "value" "cluster.secretName"
    "texts" (dict "secret" $secrets.nodes) "immutable" (not $secrets.nodes)) -}}
{{- end }}
