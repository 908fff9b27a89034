{{/*
A Secret that the chart generates. Takes a dict with root, suffix, component, immutable, texts (by key; an empty one keeps the present text, or else is random) and unused (keys to remove).

A rollback applies the manifest of an earlier revision, so the Secret must not be in the manifest. A hook writes it instead, and only if it is missing or has to change.
Without access to the cluster, it is an ordinary object, because a hook would replace it with a random one each time.
*/}}
{{- define "flomd.generatedSecret" -}}
{{- $secret := . -}}
{{- $ := .root -}}
{{- $name := printf "%s%s" (include "flomd.fullname" $) .suffix -}}
{{- $old := lookup "v1" "Secret" $.Release.Namespace $name -}}
{{- $present := $old.data | default dict -}}
{{- $data := dict -}}
{{- range $key, $text := .texts -}}
  {{- $_ := set $data $key ($text | b64enc | default (get $present $key) | default (randAlphaNum 43 | b64enc)) -}}
{{- end -}}
{{- $hasCluster := lookup "apps/v1" "StatefulSet" $.Release.Namespace "" -}}
{{- if not $hasCluster -}}
  {{- include "flomd.secretObject" (dict "secret" $secret "data" $data) -}}
{{- else -}}
  {{- if and $old (ne (dig "metadata" "labels" "app.kubernetes.io/instance" "" $old) $.Release.Name) -}}
    {{- fail (printf "the Secret %s exists, but lacks the label app.kubernetes.io/instance=%s of this release. Add the label, delete the Secret, or name it in %s" $name $.Release.Name .value) -}}
  {{- end -}}
  {{- include "flomd.refuseSecretInManifest" $old -}}
  {{- $data = mergeOverwrite (deepCopy $present) $data -}}
  {{- range .unused -}}{{- $_ := unset $data . -}}{{- end -}}
  {{- if not (deepEqual $data $present) -}}
    {{- /* The ownership annotations let an earlier chart adopt the Secret after a rollback. */ -}}
    {{- $write := dict "helm.sh/hook" "pre-install,pre-upgrade" "helm.sh/hook-delete-policy" "before-hook-creation" "helm.sh/resource-policy" "keep"
        "meta.helm.sh/release-name" $.Release.Name "meta.helm.sh/release-namespace" $.Release.Namespace -}}
    {{- include "flomd.secretObject" (dict "secret" $secret "data" $data "annotations" $write) -}}
  {{- end -}}
  {{- /*
Helm does not uninstall objects that a hook created. This hook replaces the Secret with an empty one, which Helm then
deletes.
*/ -}}
  {{- $delete := dict "helm.sh/hook" "post-delete" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded" -}}
  {{- include "flomd.secretObject" (dict "secret" $secret "annotations" $delete) -}}
{{- end -}}
{{- end -}}

{{/*
Refuses an existing Secret that an earlier chart has put into the release's manifest. Helm would delete it, because this
chart does not render it there.
*/}}
{{- define "flomd.refuseSecretInManifest" -}}
{{- $annotations := dig "metadata" "annotations" dict . -}}
{{- if and (hasKey $annotations "meta.helm.sh/release-name") (ne (get $annotations "helm.sh/resource-policy") "keep") -}}
  {{- fail (printf "the Secret %s is part of this release's manifest, so this upgrade would delete it. Follow src/docs/upgrading.md#secrets-of-an-earlier-chart, which first tells Helm to keep it: kubectl -n %s annotate secret %s helm.sh/resource-policy=keep" .metadata.name .metadata.namespace .metadata.name) -}}
{{- end -}}
{{- end -}}

{{- define "flomd.secretObject" }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "flomd.metadata" (dict "root" .secret.root "suffix" .secret.suffix "component" .secret.component "annotations" .annotations) | nindent 2 }}
type: Opaque
{{- with .data }}
{{- if $.secret.immutable }}
immutable: true
{{- end }}
data:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- end -}}
