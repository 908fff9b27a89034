{{/* Tools that only render templates, such as Argo CD, skip every check in this file that looks up an object. */}}

{{/*
Rejects an update of a persistent server that Kubernetes cannot perform, that would never finish, or that would cost a
cluster its quorum.
Argument: (dict "root" $ "checksum" CHECKSUM), where the checksum covers everything that triggers a rollout.
*/}}
{{- define "flomd.refuseUpgrade" -}}
{{- $checksum := .checksum -}}
{{- $ := .root -}}
{{- range $old := (lookup "apps/v1" "StatefulSet" $.Release.Namespace "").items -}}
{{- $isOwnServer := and (eq $old.metadata.name (include "flomd.fullname" $)) (include "flomd.isServerOfRelease" (list $ $old)) -}}
{{- if and $isOwnServer $old.spec.volumeClaimTemplates (include "flomd.persistent" $) -}}
  {{- $replicas := int $old.spec.replicas -}}
  {{- if and (gt $replicas 1) (not $.Values.cluster.enabled) -}}
    {{- fail (printf "this release is a cluster of %d nodes, but these values define a single server. Pass the release's values again, or use --reset-then-reuse-values" $replicas) -}}
  {{- end -}}
  {{- include "flomd.refuseOtherVolumes" (dict "root" $ "claim" (first $old.spec.volumeClaimTemplates).spec) -}}
  {{- if and (gt $replicas 1) (eq (mul $.Values.replicaCount (include "flomd.nodes" $)) 1) -}}
    {{- include "flomd.refuseLoneNode" (dict "root" $ "replicas" $replicas) -}}
  {{- end -}}
  {{- if and (gt $replicas 1) (gt (int $.Values.replicaCount) 0) -}}
    {{- include "flomd.refuseOldCluster" (dict "root" $ "old" $old) -}}
  {{- end -}}
  {{- if ne (get ($old.metadata.annotations | default dict) "checksum/rollout") $checksum -}}
    {{- include "flomd.refuseRollout" (dict "root" $ "replicas" $replicas) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Rejects an upgrade whose StatefulSet cannot take the place of the release's server. Helm creates new objects before it
deletes old ones, so both servers would grant the same locks.
The remedy stops the service, so no other refusal may follow it. NOTES.txt makes this check, because Helm renders that
file last.
*/}}
{{- define "flomd.refuseReplacement" -}}
{{- $name := include "flomd.fullname" $ -}}
{{- $persistent := include "flomd.persistent" $ -}}
{{- $loss := "discards all locks and the records of scheduled jobs, which could then run twice in a period. First let all jobs finish, and suspend their callers until the next period" -}}
{{- range $kind := list "Deployment" "StatefulSet" -}}
{{- range $old := (lookup "apps/v1" $kind $.Release.Namespace "").items -}}
  {{- $isSameObject := and (eq $kind "StatefulSet") (eq $old.metadata.name $name) -}}
  {{- $isUpdated := and $isSameObject (eq (empty $old.spec.volumeClaimTemplates) (not $persistent)) -}}
  {{- if and (include "flomd.isServerOfRelease" (list $ $old)) (not $isUpdated) -}}
    {{- $command := printf "kubectl -n %s delete %s %s --cascade=foreground" $.Release.Namespace (lower $kind) $old.metadata.name -}}
    {{- if and $isSameObject $persistent -}}
      {{- fail (printf "the StatefulSet %s of this release keeps its locks in memory, and Kubernetes cannot add the volume that these values define. Any upgrade of this server %s. Then keep it in memory with --set cluster.enabled=false, or delete it and upgrade again: %s (see src/docs/upgrading.md#a-release-without-a-volume)" $name $loss $command) -}}
    {{- end -}}
    {{- fail (printf "the %s %s of this release already exists and cannot be updated to the StatefulSet %s that these values define. Both would grant the same locks. Replacing it %s. Then delete it and upgrade again: %s" $kind $old.metadata.name $name $loss $command) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* "true" if a workload runs the server of this release. Takes (list $ WORKLOAD). */}}
{{- define "flomd.isServerOfRelease" -}}
{{- $labels := (last .).metadata.labels | default dict -}}
{{- $ := first . -}}
{{- if and
    (eq (get $labels "app.kubernetes.io/instance") $.Release.Name)
    (eq (get $labels "app.kubernetes.io/component") "server")
    (regexMatch (printf "^%s-[0-9]" $.Chart.Name) (get $labels "helm.sh/chart")) -}}true{{- end -}}
{{- end -}}

{{/*
Refuses a server in memory or an open lock port that its owner may not have chosen. They were the defaults of earlier
charts, and --reuse-values replaces this chart's defaults with theirs. The check must run before the missing defaults
are restored.
*/}}
{{- define "flomd.refuseEarlierDefaults" -}}
{{- if and (not .Values.defaultsVersion) .Values.cluster (not (include "flomd.persistent" .)) -}}
{{- fail "--reuse-values would keep the earlier chart's default, a server that loses its locks when it restarts. Use --reset-then-reuse-values instead (see src/docs/upgrading.md#a-release-without-a-volume)" -}}
{{- end -}}
{{- $isOpen := eq (get (.Values.networkPolicy | default dict) "enabled" | toString) "false" -}}
{{- if and (not .Values.defaultsVersion) $isOpen (not (include "flomd.exposed" .)) -}}
{{- fail (printf "--reuse-values would keep the earlier chart's default, a lock port that every pod can reach. Use --reset-then-reuse-values instead. %s" (include "flomd.policyChoice" .)) -}}
{{- end -}}
{{- end -}}

{{/*
Refuses to roll a running cluster whose table level is too low. The first new pod would never become ready beside the
old ones, so the rollout would hang. Takes (dict "root" $ "old" STATEFULSET).
*/}}
{{- define "flomd.refuseOldCluster" -}}
{{- $old := .old -}}
{{- $ := .root -}}
{{- $version := get $old.metadata.labels "helm.sh/chart" | trimPrefix (printf "%s-" $.Chart.Name) | regexFind "^[0-9]+([.][0-9]+){0,2}" -}}
{{- $configMap := lookup "v1" "ConfigMap" $.Release.Namespace $old.metadata.name -}}
{{- $config := dig "data" "application.yml" "" $configMap | fromYaml -}}
{{- $env := dig "spec" "template" "spec" "containers" list $old | first | default dict | dig "env" list -}}
{{- $cause := "" -}}
{{- if semverCompare "<1.3.0" $version -}}
  {{- $cause = printf "was installed with the chart %s" $version -}}
{{- else -}}
  {{- with include "flomd.tooLowMaxLevel" (dict "config" $config "env" $env) -}}
    {{- $cause = printf "is held back by %s" . -}}
  {{- end -}}
{{- end -}}
{{- with $cause -}}
  {{- fail (printf "the running cluster %s %s, but a rolling upgrade needs 1.3.0 or later at table level 7 or above. Stop all nodes instead: upgrade with --set replicaCount=0, wait until all pods are gone, and upgrade with --set replicaCount=1. See src/docs/upgrading.md#from-a-release-before-130" $old.metadata.name .) -}}
{{- end -}}
{{- end -}}

{{/* Refuses to shrink to one pod while others are members. A removed node is not ready. Takes (dict "root" $ "replicas" CURRENT). */}}
{{- define "flomd.refuseLoneNode" -}}
{{- range $ordinal := untilStep 1 .replicas 1 -}}
  {{- $podName := printf "%s-%d" (include "flomd.fullname" $.root) $ordinal -}}
  {{- if include "flomd.isReady" (list $.root $podName) -}}
    {{- fail (printf "cluster.nodes: 1 would leave no majority, because %s is still a ready member. Set cluster.nodes to %d, or first remove the other nodes from the cluster" $podName $.replicas) -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* "true" if a pod is ready. Takes (list $ NAME). */}}
{{- define "flomd.isReady" -}}
{{- $podName := last . -}}
{{- $ := first . -}}
{{- $pod := lookup "v1" "Pod" $.Release.Namespace $podName -}}
{{- range dig "status" "conditions" list $pod -}}
  {{- if and (eq .type "Ready") (eq .status "True") -}}true{{- end -}}
{{- end -}}
{{- end -}}

{{/* Refuses a size or a storage class that differs from that of the present claim template. Takes (dict "root" $ "claim" spec). */}}
{{- define "flomd.refuseOtherVolumes" -}}
{{- $values := .root.Values -}}
{{- $size := .claim.resources.requests.storage -}}
{{- if ne (include "flomd.mebibytes" $size) (include "flomd.mebibytes" $values.cluster.storage) -}}
  {{- fail (printf "cluster.storage: Kubernetes cannot resize the volumes of a StatefulSet from %s to %s. To resize them, follow the runbook FlomdDiskNearFull" $size $values.cluster.storage) -}}
{{- end -}}
{{- $class := default $values.global.storageClass $values.cluster.storageClass -}}
{{- if ne (get .claim "storageClassName") $class -}}
  {{- fail (printf "cluster.storageClass: Kubernetes cannot change the storage class of a StatefulSet to %q. Keep %q" $class (get .claim "storageClassName")) -}}
{{- end -}}
{{- end -}}

{{/* Converts a size that the schema allows to MiB. Kubernetes stores it with the largest exact unit, so 2048Mi becomes 2Gi. */}}
{{- define "flomd.mebibytes" -}}
{{- $units := dict "Mi" 1 "Gi" 1024 "Ti" 1048576 "Pi" 1073741824 -}}
{{- mul (regexFind "^[0-9]+" . | atoi) (get $units (regexFind "[A-Za-z]*$" .)) -}}
{{- end -}}

{{/*
Rejects a rollout that would stop a node that the quorum needs.
Kubernetes replaces pods from the highest ordinal down, and waits for each to become ready. It therefore repairs the
unready pods above the highest ready one first, but ignores those below it.
A cluster that has already lost its quorum is not checked, because it may need the upgrade to recover.
Argument: (dict "root" $ "replicas" CURRENT).
*/}}
{{- define "flomd.refuseRollout" -}}
{{- $nodes := min .replicas (mul .root.Values.replicaCount (include "flomd.nodes" .root)) | int -}}
{{- $ := .root -}}
{{- $name := include "flomd.fullname" $ -}}
{{- $majority := add1 (div $nodes 2) -}}
{{- $ready := 0 -}}
{{- $highest := 0 -}}
{{- $unready := list -}}
{{- $ignored := list -}}
{{- range $ordinal := until $nodes -}}
  {{- $podName := printf "%s-%d" $name $ordinal -}}
  {{- if include "flomd.isReady" (list $ $podName) -}}
    {{- $ready = add1 $ready -}}
    {{- $highest = $ordinal -}}
    {{- $ignored = $unready -}}
  {{- else -}}
    {{- $unready = append $unready $podName -}}
  {{- end -}}
{{- end -}}
{{- $strategy := $.Values.updateStrategy -}}
{{- $isReplaced := and (eq $strategy.type "RollingUpdate") (ge $highest (dig "rollingUpdate" "partition" 0 $strategy | int)) -}}
{{- if and $isReplaced $ignored (ge $ready $majority) (le (sub $nodes (len $ignored)) $majority) -}}
  {{- fail (printf "this upgrade would stop %s-%d and leave the %d nodes without a majority, because these pods are not ready: %s. Repair them first. If they need this upgrade, run it with --set updateStrategy.type=OnDelete, delete them, and run it again with --set updateStrategy.type=RollingUpdate when they are ready" $name $highest $nodes (join ", " $ignored)) -}}
{{- end -}}
{{- end -}}

{{/*
"true" if a tool such as Argo CD deploys the rendered chart, so that an upgrade looks like a new installation.
Such a tool has no access to the cluster, and needs tokens.existingSecret, whereas helm lint and a preview do not.
*/}}
{{- define "flomd.isDeployedByRendering" -}}
{{- if and .Values.tokens.existingSecret (not (lookup "apps/v1" "StatefulSet" .Release.Namespace "")) -}}true{{- end -}}
{{- end -}}
