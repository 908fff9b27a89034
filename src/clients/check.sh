#!/usr/bin/env bash
# Checks the Python and Node clients. Needs python3 with pip (or micromamba), npm and openssl.
#
#   check.sh               lint, then test
#   check.sh lint          installs the tools in target/clients, and runs ruff, mypy, Prettier, ESLint, tsc and api
#   check.sh api [ARGS]    compares the public interfaces with those of the last release; --record COMMIT records a release
#   check.sh format        formats the sources
#   check.sh test [ARGS]   runs the scenarios with the jars in target; --help lists the arguments
#   check.sh schedulers    lets real schedulers share a job through faults, which takes eight minutes
#
# The scenarios use the interpreter in $PYTHON, by default python3.
set -euo pipefail
cd "$(dirname "$0")/../.."

clients=src/clients
tools=$PWD/target/clients
python_tools=$tools/python/bin
node_tools=$tools/node_modules/.bin
# Caches stay out of the sources. Without one, each of the many short Python processes would take four times as long.
export PYTHONPYCACHEPREFIX=$tools/pycache RUFF_NO_CACHE=true
unset PYTHONDONTWRITEBYTECODE

install() {
  local pins=("$clients"/tools/{requirements.txt,package-lock.json})
  if cat "${pins[@]}" | cmp -s - "$tools/installed"; then
    return
  fi
  rm -rf "$tools"
  mkdir -p "$tools"
  if command -v micromamba >/dev/null; then
    micromamba create -q -y -p "$tools/python" -c conda-forge --no-pyc python=3.11 -f "$clients/tools/requirements.txt"
  else
    python3 -m venv "$tools/python"
    "$python_tools/python" -m pip install -q -r "$clients/tools/requirements.txt"
  fi
  cp "$clients"/tools/package{,-lock}.json "$tools"
  npm ci --prefix "$tools" --ignore-scripts --no-audit --no-fund --silent
  cat "${pins[@]}" >"$tools/installed"
}

ruff() { "$python_tools/ruff" "$@" --config "$clients/tools/ruff.toml" "$clients"; }
prettier() { "$node_tools/prettier" "$@" --log-level warn --single-quote --print-width 120 "$clients/**/*.{js,mjs,ts}"; }

api() { PYTHONPATH=$clients/python/src "$python_tools/python" "$clients/tests/interfaces.py" "$@"; }

lint() {
  ruff check
  ruff format --check
  "$python_tools/mypy" --config-file "$clients/tools/mypy.ini" --cache-dir "$tools/mypy" "$clients/python/src/flomd" "$clients/tests"
  prettier --check
  cp "$clients/tools/eslint.config.mjs" "$tools"
  "$node_tools/eslint" -c "$tools/eslint.config.mjs" "$clients"
  "$node_tools/tsc" -p "$clients/tools"
  api
}

format() {
  ruff check --select I --fix
  ruff format
  prettier --write
}

scenarios() {
  PYTHONPATH=$clients/python/src "${PYTHON:-python3}" -c 'import flomd' # Fills the cache once.
  "${PYTHON:-python3}" "$clients/tests/run.py" "$@"
}

case ${1-all} in
  all) install; lint; scenarios ;;
  lint) install; lint ;;
  api) install; api "${@:2}" ;;
  format) install; format ;;
  test) install; scenarios "${@:2}" ;;
  schedulers) install; "${PYTHON:-python3}" "$clients/tests/schedulers.py" ;;
  *) echo "usage: $0 [lint | api [ARGS] | format | test [ARGS] | schedulers]" >&2; exit 2 ;;
esac
