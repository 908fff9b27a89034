{{- include "flomd.defaults" . -}}
{{- range .Values.extraObjects }}
{{- $object := tpl (ternary . (toYaml .) (kindIs "string" .)) $ | fromYaml }}
{{- if not (and $object.apiVersion $object.kind) }}
{{- fail (printf "extraObjects: %s is not a Kubernetes object. Each entry needs apiVersion and kind" (toJson .)) }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
