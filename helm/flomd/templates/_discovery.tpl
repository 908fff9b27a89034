{{/*
What discovery replies announce with host networking: interface, hostIP or an address. The default is the host IP,
because the certificates and firewalls of existing installations may allow no other address.
*/}}
{{- define "flomd.advertised" -}}
{{- .Values.discovery.advertisedAddress | default "hostIP" -}}
{{- end -}}

{{/* The variable that holds the host IP. Under the first name, it also sets the address that the server announces. */}}
{{- define "flomd.hostIpVariable" -}}
{{- ternary "FLOM_DISCOVERY_ADVERTISED_ADDRESS" "FLOMD_HOST_IP" (eq (include "flomd.advertised" .) "hostIP") -}}
{{- end -}}
