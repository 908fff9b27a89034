#!/usr/bin/env bash
# Looks for mistakes in scripts: types and rules for those of the console, ShellCheck for the others. Needs npm and shellcheck.
set -euo pipefail
cd "$(dirname "$0")/../.."

tools=target/console
mkdir -p "$tools"
cp src/build/console/package.json src/build/console/package-lock.json "$tools"
npm ci --prefix "$tools" --ignore-scripts --no-audit --no-fund --silent
"$tools/node_modules/.bin/tsc" -p src/build/console
"$tools/node_modules/.bin/eslint" -c src/build/console/eslint.config.js src/main/resources/static

shellcheck --severity=warning .ci/* src/build/*.sh src/main/scripts/* src/test/scripts/*.sh src/clients/check.sh src/clients/tests/programs/*.sh
# Neither says by its first line that it is for bash. What the second reads and does not need has a name, too.
shellcheck --severity=warning --shell=bash --exclude=SC2034 src/main/completions/flom helm/flomd/files/*.sh
