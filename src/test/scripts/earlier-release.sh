#!/bin/sh
# Builds an earlier commit of this repository in target/releases/COMMIT, unless that build exists. The folder contains:
#   checkout        the sources of the commit, with its classes, jars and Debian packages in checkout/target
#   flomd.jar, lib  the extracted service, which starts faster
# The script prints the path of the extracted jar. All tests share the build, so they must not change it.
# Usage: src/test/scripts/earlier-release.sh COMMIT
# The exit status is 1 if the build fails, and 2 if the commit is not in this clone.
# JAVA_HOME, MAVEN_HOME and MAVEN_REPOSITORY override the defaults: java and mvn on the PATH, and ~/.m2/repository.
set -eu
cd "$(dirname "$0")/../../.."
commit=$1
folder=$PWD/target/releases/$commit
mkdir -p "$PWD/target/releases"
exec 9>"$folder.lock"
flock 9
if [ ! -d "$folder/checkout" ]; then
    # The tests that use this script run as root, but the clone may belong to another user.
    history() { git -c safe.directory="$PWD" "$@"; }
    if ! full=$(history rev-parse --verify --quiet "$commit^{commit}"); then
        echo "earlier-release.sh: the commit $commit is not in $PWD. It needs a clone with the whole history: git fetch --unshallow" >&2
        exit 2
    fi
    work=$folder.work
    rm -rf "$work" "$folder"
    mkdir "$work"
    history archive "$full" | tar x -C "$work"
    # Using only the first JIT compiler tier halves the CPU time of the build.
    export MAVEN_OPTS="-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
    # Skip the checks and tests, which ran when the commit was released, and the bill of materials, which needs network
    # access.
    if ! (cd "$work" && "${MAVEN_HOME:+$MAVEN_HOME/bin/}mvn" -B -q -ntp ${MAVEN_REPOSITORY:+"-Dmaven.repo.local=$MAVEN_REPOSITORY"} \
        -Dflomd.checks=-Werror -Dflomd.commit="$full" -Dmaven.test.skip=true -Dspotless.check.skip=true -Dcyclonedx.skip=true \
        package) >"$work.log" 2>&1; then
        cat "$work.log" >&2
        echo "earlier-release.sh: the commit $commit cannot be built" >&2
        exit 1
    fi
    "${JAVA_HOME:+$JAVA_HOME/bin/}java" -Djarmode=tools -jar "$work/target/flomd.jar" extract --destination "$folder"
    # This comes last, because the checkout marks the build as complete.
    mv "$work" "$folder/checkout"
    rm "$work.log"
fi
echo "$folder/flomd.jar"
