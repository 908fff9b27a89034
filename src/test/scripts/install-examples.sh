#!/usr/bin/env bash
# Installs every example of the chart, upgrades every example of the latest release, and tests evictions, pauses
# and the documented upgrade steps. It sets the status of pods itself, so it needs an API server without kubelets.
# Usage: src/test/scripts/kubernetes-api.sh src/test/scripts/install-examples.sh [CRD_DIRECTORY]
# CRD_DIRECTORY holds the CustomResourceDefinitions of cert-manager and the Prometheus Operator. Without it, the API
# server accepts any content in their objects.
set -euo pipefail
# The latest release and its table level.
earlier_commit=7d5adb1 earlier_level=7
definitions=${1:+$(realpath "$1")}
cd "$(dirname "$0")/../../.."
nodes=$(kubectl get nodes -o name)
[ -z "$nodes" ] || { echo 'install-examples.sh: this cluster has nodes; run the script with kubernetes-api.sh' >&2; exit 2; }
work=$(mktemp -d)
exec 3>&1 >"$work/log" 2>&1
trap '[ $? = 0 ] || tail -n 40 "$work/log" >&3; rm -r "$work"' EXIT
set -x

passed() { printf '%4d s  %s\n' "$SECONDS" "$*" >&3; }
secrets() { kubectl get secret -l app.kubernetes.io/instance=flomd -o 'jsonpath={.items[*].data}'; }
settings() { kubectl get configmap flomd -o 'jsonpath={.data.application\.yml}'; }
await() { kubectl wait --timeout=2m "--for=jsonpath={$1}=$2" "${@:3}"; }
upgrade() { helm upgrade flomd helm/flomd "$@"; }
field() { kubectl get "$1" -o "jsonpath={$2}"; }

# Prints the number of pods and the name of their volume claim, if any.
layout() { field statefulset/flomd '.spec.replicas}:{.spec.volumeClaimTemplates[*].metadata.name'; }

# Runs a command that must fail with the text $1.
refused() {
    if "${@:2}" >"$work/refusal" 2>&1; then return 1; fi
    grep -F -e "$1" "$work/refusal"
}

# Waits until Kubernetes has created a pod with the init containers $1.
await_init_containers() {
    local deadline=$((SECONDS + 120))
    until [ "$(field pod/flomd-0 '.metadata.name}:{.spec.initContainers[*].name')" = "flomd-0:$1" ]; do
        [ "$SECONDS" -lt "$deadline" ]
        sleep 1
    done
}

# Runs the first code block in page $1 that contains the text $2.
follow() {
    local commands
    commands=$(src/test/scripts/page-block.sh "$@")
    eval "$commands"
}

# Defines the kind $2 in the API group $1.
define() {
    kubectl create -f - <<END
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: ${2,,}s.$1}
spec:
  group: $1
  scope: Namespaced
  names: {kind: $2, plural: ${2,,}s}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
END
}

# Installs the chart $2 in the new namespace $1, and waits until Kubernetes has admitted a pod.
install() {
    local standard=restricted
    [[ $1 != *host-network* ]] || standard=privileged
    kubectl create -f - <<END
apiVersion: v1
kind: Namespace
metadata: {name: $1, labels: {pod-security.kubernetes.io/enforce: $standard}}
END
    kubectl config set-context --current --namespace "$1"
    helm install flomd "${@:2}"
    await .status.replicas "$(kubectl get statefulset -o 'jsonpath={.items[0].spec.replicas}')" statefulset --all
}

set_ready() {
    kubectl patch pod flomd-0 --subresource=status -p "status: {phase: Running, conditions: [{type: Ready, status: '$1'}]}"
}

# Asks whether kubectl drain could evict the pod.
evict() {
    kubectl create --raw '/api/v1/namespaces/single/pods/flomd-0/eviction?dryRun=All' -f - \
        <<<'{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "flomd-0"}}'
}

if [ -n "$definitions" ]; then
    kubectl create -f "$definitions"
else
    define cert-manager.io Certificate
    define monitoring.coreos.com PrometheusRule
    define monitoring.coreos.com ServiceMonitor
fi
kubectl wait --for=condition=Established crd --all

install single helm/flomd --set networkPolicy.enabled=true
[ "$(layout)" = 1:data ]
refused NotFound kubectl get secret flomd-nodes
passed 'the default is one pod with a volume and without a Secret for nodes'

set_ready False; evict
set_ready True; evict
helm upgrade flomd helm/flomd --reset-then-reuse-values --set podDisruptionBudget.enabled=true
await .status.currentHealthy 1 pdb/flomd
{ evict 2>&1 || true; } | grep 'disruption budget'
set_ready False; evict
passed 'a single server can be evicted, unless it is ready and its budget is enabled'

follow src/docs/kubernetes.md tokens.clientTokenSecret=
settings | grep client-token-file
[ "$(kubectl get networkpolicy flomd -o 'jsonpath={.spec.ingress[-1].ports[*].port}')" = 'locks http' ]
passed 'a client token opens the HTTP port to lock clients'

upgrade --reset-then-reuse-values --set cluster.paused=true
await_init_containers paused
upgrade --reset-then-reuse-values --set cluster.paused=false
await_init_containers ''
upgrade --reset-then-reuse-values --set updateStrategy.type=OnDelete
upgrade --reset-then-reuse-values --set updateStrategy.type=RollingUpdate
passed 'a pod that is not ready is paused and resumed'

upgrade --reset-then-reuse-values --set cluster.enabled=true,cluster.nodes=3
[ "$(layout)" = 3:data ]
[[ $(field statefulset/flomd .spec.updateStrategy.rollingUpdate.maxUnavailable) =~ ^1?$ ]]
passed 'a single server becomes a cluster whose pods are replaced one at a time'

install guide-host-network helm/flomd
follow src/docs/kubernetes.md serviceMonitor.enabled=
[ "$(kubectl get servicemonitor,prometheusrule -l release=prometheus -o name | wc -l)" = 2 ]
follow src/docs/kubernetes.md discovery.mode=
[ "$(field statefulset/flomd .spec.template.spec.hostNetwork)" = true ]
[ "$(field statefulset/flomd '.spec.template.spec.nodeSelector.flomd\.io/node')" = true ]
settings | grep 'service-name: locks.example.com'
refused NotFound kubectl get networkpolicy flomd
passed 'the guide adds monitoring and discovery to a default installation'

for values in helm/flomd/examples/*.yaml; do
    name=$(basename "$values" .yaml)
    install "$name" helm/flomd -f "$values"
    # An example cannot know which storage classes a cluster has.
    [ -z "$(kubectl get pvc -o 'jsonpath={.items[*].spec.storageClassName}')" ]
    helm uninstall flomd
    passed "$name installs"
done

export TAG=next
git -c safe.directory="$PWD" archive --prefix="$earlier_commit/" "$earlier_commit" helm/flomd | tar x -C "$work"
earlier=$work/$earlier_commit/helm/flomd

for nodes in 1 3; do
    install "rollback-$earlier_commit-$nodes" "$earlier" --set "cluster.enabled=true,cluster.nodes=$nodes,networkPolicy.enabled=false"
    before=$(settings; secrets)
    follow src/docs/upgrading.md "max-level=$earlier_level"
    settings | grep "max-level: $earlier_level"
    helm rollback flomd
    [ "$(settings; secrets)" = "$before" ]
    follow src/docs/upgrading.md "max-level=$earlier_level"
    follow src/docs/upgrading.md max-level=auto
    settings | grep 'max-level: auto'
    passed "the upgrade steps and the rollback apply to $earlier_commit with cluster.nodes=$nodes"
done

for nodes in 1 3; do
    install "values-$earlier_commit-$nodes" "$earlier" --set "cluster.enabled=true,cluster.nodes=$nodes,networkPolicy.enabled=true"
    for option in '' --reuse-values --reset-then-reuse-values; do
        upgrade ${option:+"$option"}
        [ "$(layout)" = "$nodes:data" ]
        helm rollback flomd 1
    done
    passed "$earlier_commit with cluster.nodes=$nodes keeps its pods and volumes in every kind of upgrade"
done
refused 'is a cluster of 3 nodes' upgrade --set-string "image.tag=$TAG"
passed 'an upgrade that forgets the values of a cluster is refused'

install "open-$earlier_commit" "$earlier" --set cluster.enabled=true,cluster.nodes=1
for option in '' --reuse-values --reset-then-reuse-values; do
    refused networkPolicy.enabled=lockPort upgrade ${option:+"$option"}
done
refused NotFound kubectl get networkpolicy flomd
upgrade --reset-then-reuse-values --set networkPolicy.enabled=lockPort
[ "$(field networkpolicy/flomd '.spec.policyTypes[*]')" = Ingress ]
upgrade --set cluster.enabled=true,cluster.nodes=1
helm rollback flomd 1
refused NotFound kubectl get networkpolicy flomd
passed 'an upgrade closes the lock port only if its owner chooses that'

install "memory-$earlier_commit" "$earlier"
# kubectl applies the ConfigMap even though it cannot change the StatefulSet, so the old server must be able to restart
# with the new settings. They lack only shutdown-from, whose default in that release is the loopback addresses too.
before=$(settings | grep -vx ' *shutdown-from: 127.0.0.1,::1'; field statefulset/flomd .spec)
refused 'must state a choice' upgrade --reset-then-reuse-values
refused 'keeps its locks in memory' upgrade --set networkPolicy.enabled=false
refused 'keeps its locks in memory' upgrade --reset-then-reuse-values --set networkPolicy.enabled=lockPort
refused "the earlier chart's default" upgrade --reuse-values
render=(helm template flomd helm/flomd --no-hooks --set tokens.existingSecret=flomd-tokens)
refused networkPolicy.enabled=lockPort "${render[@]}"
"${render[@]}" --set networkPolicy.enabled=false >"$work/rendered"
refused 'updates to statefulset spec for fields other than' \
    kubectl apply --server-side --force-conflicts -f "$work/rendered"
[ "$(settings; field statefulset/flomd .spec)" = "$before" ]
[ "$(kubectl get statefulset,pod,pvc -o name | xargs)" = 'statefulset.apps/flomd pod/flomd-0' ]
passed 'without a choice, neither Helm nor a rendered chart changes a server in memory'

install "choice-$earlier_commit" "$earlier" --set networkPolicy.enabled=false
follow src/docs/upgrading.md cluster.enabled=false
upgrade --reuse-values
[ "$(layout)" = 1: ]
helm rollback flomd 1
follow src/docs/upgrading.md 'delete statefulset flomd'
[ "$(layout)" = 1:data ]
passed 'the owner of a server in memory keeps it, or gives it a volume'

for values in "$earlier/values.yaml" "$earlier"/examples/*.yaml; do
    name=$(basename "$values" .yaml)
    install "earlier-$earlier_commit-$name" "$earlier" -f "$values"
    before=$(secrets)
    choice=()
    [ -n "$(field statefulset '.items[0].spec.volumeClaimTemplates')" ] || choice=(--set cluster.enabled=false)
    [ -n "$(kubectl get networkpolicy -o name)" ] || choice+=(--set networkPolicy.enabled=false)
    upgrade --reset-then-reuse-values "${choice[@]}"
    helm rollback flomd 1
    upgrade -f "$values" "${choice[@]}"
    [ "$(secrets)" = "$before" ]
    helm uninstall flomd
    passed "$name of $earlier_commit upgrades and rolls back"
done
