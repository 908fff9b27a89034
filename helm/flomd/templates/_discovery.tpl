{{/*
What discovery replies announce: interface, hostIP or an address. It is empty without host networking.
A release that announces the host IP keeps it, because certificates and firewalls may allow only that address. Tools
that only render templates cannot look a release up. They need tokens.existingSecret, so it selects the host IP too.
*/}}
{{- define "flomd.advertised" -}}
{{- if include "flomd.hostNetwork" . -}}
  {{- $name := include "flomd.fullname" . -}}
  {{- $old := lookup "v1" "ConfigMap" .Release.Namespace $name -}}
  {{- $discovery := dig "data" "application.yml" "{}" $old | fromYaml | dig "flom" "discovery" dict -}}
  {{- if .Values.discovery.advertisedAddress -}}
    {{- .Values.discovery.advertisedAddress -}}
  {{- else if $discovery.enabled -}}
    {{- ternary "interface" "hostIP" (hasKey $discovery "advertised-address") -}}
  {{- else -}}
    {{- ternary "interface" "hostIP" (empty .Values.tokens.existingSecret) -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* The variable that holds the host IP. Under the first name, it also sets the address that the server announces. */}}
{{- define "flomd.hostIpVariable" -}}
{{- ternary "FLOM_DISCOVERY_ADVERTISED_ADDRESS" "FLOMD_HOST_IP" (eq (include "flomd.advertised" .) "hostIP") -}}
{{- end -}}
