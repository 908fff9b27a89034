#!/usr/bin/env bash
# Installs the official builds of kube-apiserver and kube-controller-manager into a folder, by default /usr/local/bin.
# Debian has no package of them. Nothing is installed unless both match their published checksums.
# Usage: src/build/install-kubernetes.sh [folder]
set -euo pipefail
release=https://dl.k8s.io/release/v1.34.3/bin/linux/$(dpkg --print-architecture)
programs=(kube-apiserver kube-controller-manager)
to=$(realpath -m "${1:-/usr/local/bin}")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
for program in "${programs[@]}"; do
    curl --fail --silent --show-error --location --retry 3 --max-time 600 --remote-name-all \
        "$release/$program" "$release/$program.sha256"
    echo "$(cat "$program.sha256")  $program" | sha256sum --check --strict
done
install -D -t "$to" "${programs[@]}"
"$to/kube-apiserver" --version
