#!/usr/bin/env bash
# Runs named steps, and remembers every attempt for the current commit and JDK. A script sources this file in the root
# of a clone, lists the names in the array "steps", defines a function step_NAME for each, and calls run_steps "$@".
# The first step builds what the others test. It runs on every call, because the last build may be of another commit.
# shellcheck disable=SC2154 # The calling script sets "steps".

# Runs functions at the same time, waits for all of them, and fails if one has failed.
together() {
  local part status=0
  local -A pids
  for part; do
    "$part" &
    pids[$part]=$!
  done
  for part; do
    wait "${pids[$part]}" || { echo "$part has failed." >&2 && status=1; }
  done
  return "$status"
}

# Prints the folders of a step's attempts, from the first to the latest.
attempts() {
  local number=1
  while [ -d "$results/$1.$number" ]; do
    echo "$results/$1.$((number++))"
  done
}

has_passed() {
  grep -qs '^passed ' "$(attempts "$1" | tail -n 1)/result"
}

require_commit() {
  if [ -n "$(git status --porcelain)" ] || [ "$(git rev-parse HEAD)" != "$commit" ]; then
    echo "$0: results belong to a commit, but the working tree differs from $commit. Commit or stash your changes." >&2
    git status --short >&2
    exit 2
  fi
}

run_step() {
  local folder began=$SECONDS status result=failed
  folder=$results/$1.$(($(attempts "$1" | wc -l) + 1))
  mkdir -p "$folder"
  echo 'unfinished 0' >"$folder/result"
  echo "== $1"
  # Failsafe adds to its earlier summary, so one failure would otherwise fail all later steps.
  rm -rf target/{surefire,failsafe}-reports
  # Bash ignores -e in a condition, even in a subshell, so the status is read afterwards.
  set +e
  { (set -e; "step_${1//-/_}") 2>&1 </dev/null | tee "$folder/log"; } 9>&-
  status=${PIPESTATUS[0]}
  set -e
  find target -maxdepth 1 -name '*-reports' -exec mv {} "$folder" \;
  require_commit
  [ "$status" != 0 ] || result=passed
  echo "$result $((SECONDS - began))" >"$folder/result"
}

# Prints every attempt. Fails unless the latest attempt of each step has passed.
report() {
  local name folder result seconds total=0 failures=0 open=()
  echo "Results of $commit:"
  for name in "${steps[@]}"; do
    seconds=0
    [ -n "$(attempts "$name")" ] || printf '%-18s not run\n' "$name"
    for folder in $(attempts "$name"); do
      read -r result seconds <"$folder/result"
      printf '%-18s %-10s %3d:%02d  %s\n' "$name" "$result" $((seconds / 60)) $((seconds % 60)) "$folder"
      [ "$result" != failed ] || failures=$((failures + 1))
    done
    total=$((total + seconds))
    has_passed "$name" || open+=("$name")
  done
  echo "The latest attempts took $((total / 60)) minutes."
  if [ "${#open[@]}" != 0 ]; then
    echo "These steps have not passed: ${open[*]}"
    return 1
  elif [ "$failures" != 0 ]; then
    echo "Every step has passed, but $failures of the attempts failed. Find the cause before you release."
  else
    echo 'Every step has passed.'
  fi
}

run_steps() {
  local name jdk status=0 selected=("$@")
  commit=$(git rev-parse HEAD)
  jdk=$("${JAVA_HOME:+$JAVA_HOME/bin/}java" -XshowSettings:properties -version 2>&1 | sed -n 's/.*java.specification.version = //p')
  results=target/release-results/${commit:0:12}-jdk$jdk
  if [ "$*" = --report ]; then
    report
    return
  fi
  for name; do
    if ! printf '%s\n' "${steps[@]}" | grep -xFe "$name" >/dev/null; then
      echo "$0: \"$name\" is not a step. Give no argument, --report, or some of these steps: ${steps[*]}" >&2
      return 2
    fi
  done
  require_commit
  mkdir -p "$results"
  exec 9>target/release-results/lock
  flock -n 9 || { echo "$0 is already running in this clone." >&2 && return 2; }
  if [ $# = 0 ]; then
    for name in "${steps[@]}"; do
      has_passed "$name" || selected+=("$name")
    done
  fi
  [ "${#selected[@]}" = 0 ] || run_step "${steps[0]}"
  for name in "${selected[@]}"; do
    has_passed "${steps[0]}" || { status=1 && break; }
    [ "$name" = "${steps[0]}" ] || run_step "$name"
    has_passed "$name" || status=1
  done
  report || true
  return "$status"
}
