#!/usr/bin/env bash
# Measures the total run time of `flom -- true` with `java -jar`, with the flom script, with the script and a class
# archive ("installed"), and with a copy of the tarball's directory. The last two also run a scheduled job over TLS.
# The variants take turns, so a change of the machine's load affects all of them. The script prints their medians, next
# to that of a Java program that only prints one word.
# Usage, after `mvn package`: src/test/scripts/flom-startup.sh [runs]
# JAVA_HOME selects the JDK. TARBALL names an existing tarball; the default is one built from that JDK.
# The script needs openssl. Measure on an idle machine.
set -euo pipefail
runs=${1:-21}
tarball=${TARBALL:+$(realpath -e "$TARBALL")}
cd "$(dirname "$0")/../../.."
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
work=$(mktemp -d)
server=
trap 'set +e; [ -z "$server" ] || { kill "$server"; wait "$server"; }; rm -rf "$work"' EXIT

mkdir "$work/script" "$work/installed"
cp target/flom.jar src/main/scripts/flom "$work/script"
cp target/flom.jar src/main/scripts/flom "$work/installed"
src/main/scripts/flom-archive "$work/installed/flom.jar"
[ -n "$tarball" ] || tarball=$(src/build/flom-tarball.sh "$work/built")
tar -xzf "$tarball" --touch -C "$work"
echo 'class Hello { public static void main(String[] a) { System.out.println("hello"); } }' >"$work/Hello.java"
"${java}c" -d "$work" "$work/Hello.java"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=flom -addext subjectAltName=IP:127.0.0.1 \
    -keyout "$work/key" -out "$work/certificate"
tls=("certificate=$work/certificate" "private-key=$work/key" "ca-certificate=$work/certificate")
touch "$work/log"
"$java" -XX:TieredStopAtLevel=1 -jar target/flomd.jar --spring.main.web-application-type=none --flom.daemon.unicast-port=0 \
    --flom.daemon.multicast-address= "${tls[@]/#/--flom.tls.}" --flom.tls.allow-plaintext=locks >"$work/log" 2>&1 &
server=$!
until port=$(sed -n 's/.*listening for locks on [a-z]* 127.0.0.1:\([0-9]*\).*/\1/p' "$work/log") && [ -n "$port" ]; do
    kill -0 "$server" || { cat "$work/log"; exit 2; }
    sleep 0.2
done

lock() { "$@" -a 127.0.0.1 -p "$port" -d 0 -r x -- true; }
job() { "$@" -a 127.0.0.1 -p "$port" -d 0 "${tls[@]/#/--tls-}" -r "/$variant/run$round" --once-per=day -- true; }

variants=(hello jar script installed tarball installed-job tarball-job)
run_variant() {
    case $variant in
        hello) "$java" -Xshare:auto -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$work" Hello ;;
        jar) lock "$java" -jar target/flom.jar ;;
        script | installed) lock "$work/$variant/flom" ;;
        tarball) lock "$work/flom/bin/flom" ;;
        installed-job) job "$work/installed/flom" ;;
        tarball-job) job "$work/flom/bin/flom" ;;
    esac
}

# Round 0 warms up the server and the file cache.
for round in $(seq 0 "$runs"); do
    for variant in $(shuf -e "${variants[@]}"); do
        from=${EPOCHREALTIME/[.,]/}
        run_variant >"$work/output" 2>&1 || { cat "$work/output"; exit 2; }
        [ "$round" = 0 ] || echo $((${EPOCHREALTIME/[.,]/} - from)) >>"$work/$variant.micros"
    done
done

median() { sort -n "$work/$1.micros" | sed -n "$(((runs + 1) / 2))p"; }
percent() { echo "$(($(median "$1") * 100 / $(median "$2")))% of $2"; }

echo "installed: $("$java" --full-version); tarball: $("$work/flom/runtime/bin/java" --full-version)"
for variant in "${variants[@]}"; do
    echo "$variant: median $(($(median "$variant") / 1000)) ms of $runs runs, $(percent "$variant" hello)"
done
echo "tarball: $(percent tarball installed); tarball-job: $(percent tarball-job installed-job)"
uptime
