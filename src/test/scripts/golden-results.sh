#!/bin/bash
# Usage: golden-results.sh LEVEL COMMIT
# Replaces the results in the golden recordings of a table level with those that the code of a release computes.
# Run it in the project's root, after `mvn test-compile`.
set -euo pipefail

if [ $# -ne 2 ]; then
    echo "usage: $0 LEVEL COMMIT" >&2
    exit 2
fi
level=$1
commit=$2
golden=src/test/resources/golden
release=$(mktemp -d)
trap 'rm -rf "$release"' EXIT

[ -f target/classpath ] || mvn -q dependency:build-classpath -Dmdep.outputFile=target/classpath
libraries=$(cat target/classpath)
git archive "$commit" src/main/java | tar -x -C "$release"
sources=$release/src/main/java
javac -proc:none -nowarn -encoding UTF-8 -d "$release/classes" -cp "$libraries" -sourcepath "$sources" \
    "$sources/io/flomd/cluster/ClusterState.java"

# The class path leaves out target/classes, so that no current rule can take part.
replay() {
    local class=$1 file=$2 note='# The results were computed by commit'
    { echo "$note $commit."; grep -v "^$note" "$file"; } > "$release/recording"
    java -cp "$release/classes:target/test-classes:$libraries" "$class" "$release/recording" "$level"
    cp "$release/recording" "$file"
}

replay io.flomd.table.TraceReplay "$golden/level-$level-traces.txt"
if [ "$level" -ge 5 ]; then
    replay io.flomd.cluster.LogReplay "$golden/cluster-log-level-$level.txt"
fi
