#!/bin/sh
# Measures the total run time of `flom -a 127.0.0.1 -p PORT -r x -- true` with `java -jar`, with the flom script, and
# with the script and a class archive. It prints the medians next to a baseline: a Java program that only prints one
# word.
# Usage, after `mvn package`: src/test/scripts/flom-startup.sh [runs]
# JAVA_HOME selects the JDK. Measure on an idle machine.
set -e
runs=${1:-21}
cd "$(dirname "$0")/../../.."
java=${JAVA_HOME:+$JAVA_HOME/bin/}java
work=$(mktemp -d)
trap 'kill "$server" 2>/dev/null; rm -rf "$work"' EXIT
touch "$work/log"
"$java" -jar target/flomd.jar --spring.main.web-application-type=none --flom.daemon.unicast-port=0 \
    --flom.daemon.multicast-address= >"$work/log" 2>&1 &
server=$!
until port=$(sed -n 's/.*listening for locks on tcp 127.0.0.1:\([0-9]*\).*/\1/p' "$work/log") && [ -n "$port" ]; do
    kill -0 "$server" || { cat "$work/log"; exit 2; }
    sleep 0.2
done
cp target/flom.jar src/main/scripts/flom src/main/scripts/flom-archive "$work"
echo 'class Hello { public static void main(String[] a) { System.out.println("hello"); } }' >"$work/Hello.java"
"${java}c" -d "$work" "$work/Hello.java"

# Prints the median run time of a command, in tenths of a millisecond.
median() {
    "$@" >/dev/null
    i=0
    while [ "$i" -lt "$runs" ]; do
        from=$(date +%s%N)
        "$@" >/dev/null
        to=$(date +%s%N)
        echo $(((to - from) / 100000))
        i=$((i + 1))
    done | sort -n | sed -n "$(((runs + 1) / 2))p"
}

locked() {
    median "$@" -a 127.0.0.1 -p "$port" -r x -- true
}

# Prints a median, and how it compares with the baseline.
report() {
    echo "$1: median $(($2 / 10)).$(($2 % 10)) ms of $runs runs, $(($2 * 100 / floor))% of the baseline"
}

"$java" -version 2>&1 | head -1
floor=$(median "$java" -Xshare:auto -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$work" Hello)
report "java Hello" "$floor"
report "java -jar flom.jar" "$(locked "$java" -jar "$work/flom.jar")"
report flom "$(locked "$work/flom")"
"$work/flom-archive"
report "flom with $(find "$work" \( -name flom.jsa -o -name flom.aot \) -printf %f)" "$(locked "$work/flom")"
uptime
