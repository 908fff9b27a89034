#!/usr/bin/env bash
# Runs a command against a temporary Kubernetes API server with its controllers. There is no kubelet, so pods are
# admitted but never run. Everything runs in its own network and process namespaces, and ends with the command.
# Usage, as root: src/test/scripts/kubernetes-api.sh COMMAND...
# FEATURE_GATES replaces the default, which turns on the gate under which Kubernetes replaces the fewest pods.
# Debian has no package of kube-apiserver and kube-controller-manager. If they are not on the PATH, micromamba installs
# them from conda-forge into target/kubernetes.
set -euo pipefail

if [ "${1-}" != --isolated ]; then
    programs=$(realpath "$(dirname "$0")/../../..")/target/kubernetes
    PATH=$PATH:$programs/bin
    if ! command -v kube-apiserver >/dev/null; then
        command -v micromamba >/dev/null || { echo 'kubernetes-api.sh: kube-apiserver is missing; run src/build/install-kubernetes.sh, or install micromamba' >&2; exit 1; }
        micromamba create -q -y -p "$programs" -c conda-forge kubernetes-server
    fi
    work=$(mktemp -d)
    trap 'rm -r "$work"' EXIT
    unshare --net --pid --kill-child --mount-proc "$0" --isolated "$work" "$@"
    exit
fi

work=$2
shift 2
export KUBECONFIG=$work/config KUBECACHEDIR=$work/cache
gates=--feature-gates=${FEATURE_GATES:-MaxUnavailableStatefulSet=true}
ip link set lo up
openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=kubernetes -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/key" -out "$work/certificate" 2>/dev/null
token=$(openssl rand -hex 24)
echo "$token,admin,admin,system:masters" >"$work/tokens"
install -m 600 /dev/stdin "$KUBECONFIG" <<END
apiVersion: v1
kind: Config
clusters: [{name: test, cluster: {server: "https://127.0.0.1:6443", certificate-authority: $work/certificate}}]
users: [{name: test, user: {token: "$token"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
current-context: test
END

etcd --data-dir "$work/etcd" >"$work/etcd.log" 2>&1 &
kube-apiserver "$gates" --etcd-servers=http://127.0.0.1:2379 --advertise-address=192.0.2.1 --bind-address=127.0.0.1 \
    --service-cluster-ip-range=10.96.0.0/16 --authorization-mode=RBAC --token-auth-file="$work/tokens" \
    --tls-cert-file="$work/certificate" --tls-private-key-file="$work/key" --service-account-issuer=test \
    --service-account-key-file="$work/key" --service-account-signing-key-file="$work/key" >"$work/api.log" 2>&1 &
until kubectl get --raw /readyz >/dev/null 2>&1; do
    [ "$SECONDS" -lt 300 ] || { tail -n 20 "$work"/*.log >&2; exit 1; }
    sleep 2
done
kube-controller-manager "$gates" --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 >"$work/controllers.log" 2>&1 &
kube-apiserver --version
"$@"
