#!/usr/bin/env bash
# Copies a minimal Debian system without Java into a folder. On the first call, debootstrap installs the system in
# target/debian-root, from the mirror that apt uses.
# Usage, as root: src/test/scripts/debian-root.sh folder
set -euo pipefail
system=$(realpath -m "$(dirname "$0")/../../../target/debian-root")
mkdir -p "$1" "$system"

# Tests in several forks share the system, so only one of them may install it.
exec 9>"$system.lock"
flock 9
if [ ! -f "$system.complete" ]; then
    # shellcheck disable=SC1091
    release=$(. /etc/os-release && echo "$VERSION_CODENAME")
    mirror=$(apt-get indextargets --format '$(REPO_URI) $(RELEASE)' 'Created-By: Packages' \
        | awk -v release="$release" '$2 == release {print $1; exit}')
    [ -n "$mirror" ] || { echo "debian-root: apt has no mirror for $release" >&2; exit 1; }
    rm -rf --one-file-system "$system"
    # The mount namespace keeps a failed installation from leaving /proc mounted.
    unshare --mount debootstrap --variant=minbase "$release" "$system" "$mirror" >"$system.log" 2>&1 \
        || { tail -20 "$system.log" >&2; exit 1; }
    rm -rf "$system"/var/cache/apt/* "$system"/var/lib/apt/lists/* "$system"/usr/share/{doc,locale,man}/*
    touch "$system.complete"
fi
cp -a "$system/." "$1"
