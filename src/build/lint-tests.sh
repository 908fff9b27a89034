#!/usr/bin/env bash
# Runs Error Prone on every test source that is not listed in unlinted-tests.txt. Run mvn test-compile first.
set -euo pipefail
cd "$(dirname "$0")/../.."

files=$(find src/test/java -name '*.java' | cut -d/ -f4- | grep -vxFf src/build/unlinted-tests.txt | paste -sd, -)
# Maven would skip the check if the classes of an earlier run were up to date.
rm -rf target/error-prone-tests
mvn -B -ntp compiler:testCompile@error-prone-tests -Dflomd.lint.tests="$files"
