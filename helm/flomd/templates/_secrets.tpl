{{/*
Collects the secret settings, which must not appear in the ConfigMap. Argument: (dict "root" $ "into" map). It sets
these keys:
- tokens: the HTTP tokens by name; a value is empty if the token is generated or comes from an existing Secret
- unused: the names of the tokens that the server does not read from a file
- ofNodes: the name of the Secret with the nodes' shared secret, if there is one
- nodes: that secret's value, if .Values.config has it
A ${NAME} placeholder stays in the ConfigMap, as does a token for which a token file is also configured.
*/}}
{{- define "flomd.secrets" -}}
{{- $values := .root.Values -}}
{{- $admin := dict
    "operator-token" "" "operator-token-file" "" "client-token" "" "client-token-file" "" "reader-token" "" "reader-token-file" "" -}}
{{- $cluster := dict "secret" "" "bundle" "" -}}
{{- $config := dict "flom" (dict "admin" $admin "cluster" $cluster) -}}
{{- include "flomd.overlay" (dict "into" $config "from" (deepCopy $values.config)) -}}

{{- $tokens := dict -}}
{{- $unused := list -}}
{{- range $name := list "operator-token" "client-token" "reader-token" -}}
  {{- $text := get $admin $name | default "" -}}
  {{- $stays := or (get $admin (printf "%s-file" $name)) (contains "${" $text) -}}
  {{- if and (not $stays) (or $text (eq $name "operator-token")) -}}
    {{- $_ := set $tokens $name $text -}}
  {{- else if not $stays -}}
    {{- $unused = append $unused $name -}}
  {{- end -}}
{{- end -}}
{{- $_ := set .into "tokens" $tokens -}}
{{- $_ := set .into "unused" $unused -}}

{{- $secret := $cluster.secret | default "" -}}
{{- $ofNodes := "" -}}
{{- if and $values.cluster.enabled $values.cluster.secretName -}}
  {{- $ofNodes = $values.cluster.secretName -}}
{{- else if contains "${" $secret -}}
{{- else if or $secret (and $values.cluster.enabled (not $cluster.bundle)) -}}
  {{- $ofNodes = printf "%s-nodes" (include "flomd.fullname" .root) -}}
{{- end -}}
{{- $_ := set .into "ofNodes" $ofNodes -}}
{{- $_ := set .into "nodes" $secret -}}
{{- end -}}

{{/* "true" if the server has a token with which clients take locks over HTTP. */}}
{{- define "flomd.hasClientToken" -}}
{{- $config := include "flomd.config" . | fromYaml -}}
{{- $found := false -}}
{{- range $name := list "flom.admin.clienttoken" "flom.admin.clienttokenfile" "flom.admin.clientsfile" -}}
  {{- $found = or $found (include "flomd.setting" (list $ $config $name)) -}}
{{- end -}}
{{- if $found -}}true{{- end -}}
{{- end -}}

{{/* The name of the Secret that holds the HTTP tokens. */}}
{{- define "flomd.tokensSecret" -}}
{{- default (printf "%s-tokens" (include "flomd.fullname" .)) .Values.tokens.existingSecret -}}
{{- end -}}

{{/*
The name of the Secret that holds the certificate for lock clients. It is empty without TLS, or if the user mounts the
files.
*/}}
{{- define "flomd.tlsSecret" -}}
{{- if .Values.tls.existingSecret -}}
{{- .Values.tls.existingSecret -}}
{{- else if .Values.tls.issuer -}}
{{- include "flomd.fullname" . }}-tls
{{- end -}}
{{- end -}}

{{/*
The TLS options for the flom command in a pod that mounts the server's files. The result is "bundle" for a Spring SSL
bundle, which flom cannot read, and empty without TLS.
*/}}
{{- define "flomd.clientTls" -}}
{{- $settings := dict -}}
{{- include "flomd.flat" (dict "into" $settings "from" (include "flomd.config" . | fromYaml) "at" "") -}}
{{- if get $settings "flom.tls.bundle" -}}
bundle
{{- else if .Values.tls.clientsSecret -}}
--tls-ca-certificate=/etc/flomd/tls/ca.crt
{{- else if get $settings "flom.tls.certificate" -}}
{{- printf "--tls-certificate=%v --tls-private-key=%v --tls-ca-certificate=%v" (get $settings "flom.tls.certificate") (get $settings "flom.tls.privatekey") (get $settings "flom.tls.cacertificate") -}}
{{- end -}}
{{- end -}}
