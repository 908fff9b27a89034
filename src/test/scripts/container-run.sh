#!/usr/bin/env bash
# Runs a command as a new container would, but with this machine's programs in place of an image: the root is read-only,
# /tmp is empty, and the user has no privileges. The command keeps the caller's process ID and network.
# Usage, as root: src/test/scripts/container-run.sh EMPTY_DIRECTORY USER_ID WORKING_DIRECTORY [TARGET=SOURCE...] -- [NAME=VALUE...] COMMAND...
# Each SOURCE is a file or directory that is mounted at TARGET. All mounts disappear when the command exits.
set -euo pipefail
[ "$1" = --isolated ] || exec unshare --mount "$0" --isolated "$@"
root=$2 user=$3 directory=$4
shift 4

lend() {
    if [ -d "$2" ]; then
        mkdir -p "$root$1"
    elif [ ! -e "$root$1" ]; then
        install -D /dev/null "$root$1"
    fi
    mount --rbind "$2" "$root$1"
}

mount -t tmpfs -o mode=755 root "$root"
mkdir "$root/tmp"
mount -t tmpfs -o size=128m,mode=1777 tmp "$root/tmp"
for system in /bin /dev /etc /lib* /proc /sbin /sys /usr; do lend "$system" "$system"; done
while [ "$1" != -- ]; do
    lend "${1%%=*}" "${1#*=}"
    shift
done
shift
mkdir -p "$root$directory"
mount -o remount,bind,ro "$root"
exec chroot "$root" setpriv --reuid "$user" --regid "$user" --clear-groups --no-new-privs \
    env -i --chdir="$directory" PATH=/usr/bin:/bin "$@"
