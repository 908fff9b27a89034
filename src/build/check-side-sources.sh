#!/usr/bin/env bash
# Lints src/libraries and compiles src/test/peers, which have class paths of their own. Run mvn package first.
set -euo pipefail
cd "$(dirname "$0")/../.."

[ -f target/classpath ] || mvn -B -ntp -q dependency:build-classpath -Dmdep.outputFile=target/classpath
# Maven would skip the check if the classes of an earlier run were up to date.
rm -rf target/error-prone-libraries
mvn -B -ntp compiler:compile@error-prone-libraries \
  -Dflomd.lint.classpath="$(printf '%s:' target/starter-libraries/*.jar)target/classes:$(cat target/classpath)"
mvn -B -ntp -f src/test/peers compile
