{{/*
Restores the defaults of missing values. Helm drops a value that is empty in a file (`service:`), and --reuse-values
omits values that an earlier chart did not have. Every template includes this first.
*/}}
{{- define "flomd.defaults" -}}
{{- include "flomd.refuseEarlierDefaults" . -}}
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
