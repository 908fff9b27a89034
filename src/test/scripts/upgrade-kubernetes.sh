#!/usr/bin/env bash
# Tests upgrades and rollbacks of the chart on the current kubectl cluster, using the helm on the PATH. Run it with both
# Helm 3 and Helm 4.
# Usage: src/test/scripts/upgrade-kubernetes.sh REPOSITORY EARLIER_TAG TAG [SCENARIO...]
# EARLIER_TAG is an image of the latest release, and TAG is an image of the current source.
# The scenarios are single, node, cluster, secrets and majority. By default, all of them run, each in a namespace that
# the script creates and deletes.
set -euo pipefail
repository=$1 earlier_tag=$2 tag=$3
shift 3
# The latest release and its table level.
earlier_commit=7d5adb1 earlier_level=7
[ $# != 0 ] || set -- single node cluster secrets majority
root=$(realpath "$(dirname "$0")/../../..")
namespace=upgrades-$$
work=$(mktemp -d)
cd "$work"
ln -s "$root/helm" helm
mkdir earlier
git -C "$root" archive "$earlier_commit" helm/flomd | tar x -C earlier
kubectl config view --minify --flatten >config
chmod 600 config
export KUBECONFIG=$work/config
kubectl config set-context --current --namespace "$namespace" >/dev/null
exec 3>&1 4>&2 >log 2>&1
created=

end() {
    local status=$?
    trap - EXIT
    if [ "$status" != 0 ]; then
        tail -n 40 log >&4
        kubectl get pods >&4
    fi
    [ -z "$created" ] || kubectl delete namespace "$namespace"
    rm -r "$work"
    exit "$status"
}
trap end EXIT

passed() {
    printf '%4d s  %s\n' "$SECONDS" "$*" >&3
    SECONDS=0
}

# Repeats a command until it succeeds, for up to five minutes.
await() {
    local deadline=$((SECONDS + 300))
    until "$@"; do
        [ "$SECONDS" -lt "$deadline" ] || { echo "timed out: $*"; return 1; }
        sleep 1
    done
}

field() { kubectl get "$1" -o "jsonpath={$2}"; }
is() { [ "$(field "$1" "$2")" = "$3" ]; }
ready() { kubectl rollout status statefulset flomd --timeout=10m; }
secrets() { kubectl get secret -l app.kubernetes.io/instance=flomd -o 'jsonpath={.items[*].data}'; }
upgrade() { helm upgrade flomd helm/flomd --reset-then-reuse-values "$@"; }
install() { helm install flomd "$1" --wait --set "image.repository=$repository" --set-string "image.tag=$2" "${@:3}"; }
runs() { is pod/flomd-0 '.spec.containers[0].image' "$repository:$1"; }
flom() { kubectl exec "$1" -- flom -a 127.0.0.1 -d 0 "${@:2}"; }
held() { [ "$(flom flomd-0 -r /kept -o 0 -- true >&2; echo $?)" = 98 ]; }
logged() { kubectl logs "$1" | grep "$2"; }

# Runs the first code block in page $1 that contains the text $2.
follow() {
    local commands
    commands=$("$root/src/test/scripts/page-block.sh" "$root/$1" "$2")
    eval "$commands"
}

# Stops the node of a pod, and keeps it from starting until the pod is deleted.
break_pod() {
    kubectl set image "pod/$1" flomd=NO-IMAGE
    await is "pod/$1" '.status.containerStatuses[0].ready' false
}

upgrade_and_roll_back() {
    local before
    before=$(secrets)
    upgrade --set-string "image.tag=$tag" --set networkPolicy.enabled=lockPort
    ready; runs "$tag"; "$@"
    [ "$(secrets)" = "$before" ]
    helm test flomd --logs | grep 'flomd works'
    passed "the chart of $earlier_commit is upgraded, and helm test prints its log"
    helm rollback flomd 1
    ready; runs "$earlier_tag"; "$@"
    [ "$(secrets)" = "$before" ]
    passed 'it is rolled back'
}

single() {
    install earlier/helm/flomd "$earlier_tag" --set cluster.enabled=false
    upgrade_and_roll_back flom flomd-0 -r /free -- true
}

upgrade_nodes() {
    # Hold the table level, because the earlier release cannot read a higher one.
    install earlier/helm/flomd "$earlier_tag" --set cluster.enabled=true --set "cluster.nodes=$1" \
        --set "config.flom.cluster.max-level=$earlier_level"
    flom flomd-0 -r /kept --take=4h
    upgrade_and_roll_back held
}

node() { upgrade_nodes 1; }

cluster() {
    upgrade_nodes 3
    # The pods keep the earlier image, and are replaced together when the node secret changes.
    upgrade --set updateStrategy.type=OnDelete --set networkPolicy.enabled=lockPort
    rotate_and_roll_back
    held
}

# Changes both secrets, and rolls back to the revision before the change.
rotate_and_roll_back() {
    local revision before rotated
    revision=$(helm history flomd --max 1 | awk 'NR == 2 {print $1}')
    before=$(secrets)
    follow helm/flomd/README.md 'patch secret flomd-tokens'
    follow helm/flomd/README.md 'delete secret flomd-nodes'
    rotated=$(secrets)
    [ -z "$(comm -12 <(tr ' ' '\n' <<<"$before" | sort) <(tr ' ' '\n' <<<"$rotated" | sort))" ]
    helm rollback flomd "$revision"
    [ "$(secrets)" = "$rotated" ]
    await is statefulset/flomd .status.readyReplicas 3
    passed 'a rollback keeps the changed token and node secret'
}

secret_changes() {
    install helm/flomd "$tag" --set cluster.enabled=true --set cluster.storage=2048Mi
    is statefulset/flomd '.spec.volumeClaimTemplates[0].spec.resources.requests.storage' 2Gi
    rotate_and_roll_back
    upgrade --set cluster.storage=2Gi
    upgrade --set cluster.storage=2048Mi
    { upgrade --set cluster.storage=2049Mi 2>&1 || true; } | grep 'from 2Gi to 2049Mi'
    passed '2048Mi equals 2Gi'
    helm uninstall flomd
    [ -z "$(secrets)" ]
    passed 'the Secrets are uninstalled'
}

majority() {
    local uid
    install helm/flomd "$tag" --set cluster.enabled=true
    flom flomd-0 -r /kept --take=4h
    break_pod flomd-0
    { upgrade --set podAnnotations.round=a 2>&1 || true; } | grep 'would stop flomd-2 and leave'
    upgrade --set networkPolicy.enabled=true
    passed 'with an unready pod a rollout is refused, and another change is not'
    upgrade --set podAnnotations.round=a --set updateStrategy.type=OnDelete
    kubectl delete pod flomd-0 --timeout=2m
    await is statefulset/flomd .status.readyReplicas 3
    upgrade --set updateStrategy.type=RollingUpdate
    ready; held
    passed 'the advice of the refusal completes the upgrade'

    # Pause the rollout after the first pod, so that there is time to break another one.
    kubectl patch statefulset flomd -p '{"spec": {"minReadySeconds": 40}}'
    upgrade --set podAnnotations.round=b
    await is pod/flomd-2 .metadata.annotations.round b
    await is pod/flomd-2 '.status.containerStatuses[0].ready' true
    uid=$(field pod/flomd-1 .metadata.uid)
    break_pod flomd-0
    await logged flomd-1 'the majority needs this node'
    # This loop takes longer than the normal termination grace period.
    for _ in $(seq 20); do
        flom flomd-2 -r /free -o 0 --reconnect-timeout=0 -- sleep 2
    done
    is pod/flomd-1 .metadata.uid "$uid"
    passed 'a pod fails during the rollout; the next one keeps voting, and 20 locks are granted'
    kubectl patch statefulset flomd -p '{"spec": {"minReadySeconds": 0}}'
    kubectl delete pod flomd-0 --timeout=2m
    ready; held
    passed 'the rollout completes when the pod is repaired'

    break_pod flomd-0
    helm rollback flomd
    await logged flomd-2 'the majority needs this node'
    passed 'a rollback waits in the same way'
    helm uninstall flomd
    kubectl wait --for=delete pod -l app.kubernetes.io/component=server --timeout=3m
    passed 'an uninstallation ends the wait'
}

helm version --short >&3
for scenario; do
    kubectl create namespace "$namespace"
    created=yes
    kubectl label namespace "$namespace" pod-security.kubernetes.io/enforce=restricted
    echo "$scenario" >&3
    SECONDS=0
    case $scenario in
        single | node | cluster | majority) "$scenario" ;;
        secrets) secret_changes ;;
        *) echo "unknown scenario $scenario; allowed: single, node, cluster, secrets, majority"; exit 2 ;;
    esac
    kubectl delete namespace "$namespace"
    created=
done
