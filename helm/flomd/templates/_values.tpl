{{/*
Restores the defaults of missing values. Helm drops a value that is empty in a file (`service:`), and --reuse-values
omits values that an earlier chart did not have. Every template includes this first.
*/}}
{{- define "flomd.defaults" -}}
{{- include "flomd.refuseEarlierDefaults" . -}}
{{- include "flomd.refuseNull" . -}}
{{- range $path, $default := .Files.Get "files/defaults.yaml" | fromYaml -}}
  {{- $names := splitList "." $path -}}
  {{- $node := $.Values -}}
  {{- range initial $names -}}
    {{- if not (get $node .) -}}{{- $_ := set $node . dict -}}{{- end -}}
    {{- $node = get $node . -}}
  {{- end -}}
  {{- if kindIs "invalid" (index $node (last $names)) -}}
    {{- $_ := set $node (last $names) $default -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Refuses null for the values that it removes in other charts, because this chart would restore their defaults. */}}
{{- define "flomd.refuseNull" -}}
{{- $examples := dict
    "podSecurityContext" "{runAsUser: null, runAsGroup: null, fsGroup: null}"
    "securityContext" "{readOnlyRootFilesystem: null}"
    "resources" "{limits: null}" -}}
{{- range $name, $example := $examples -}}
  {{- if kindIs "invalid" (index $.Values $name) -}}
    {{- fail (printf "%s: null would not remove the defaults. Set single keys to null, as in %s: %s, or omit the value" $name $name $example) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
