#!/usr/bin/env bash
# A job of FaultMatrixIT for the flom command. It ignores TERM. The class Job describes what it writes.
trap '' TERM
# Reading from an empty pipe pauses the job without starting a process for each step.
exec 3<> <(:)
while ((SECONDS < 900)); do
  echo "$((${EPOCHREALTIME/[.,]/} / 1000)) $FLOM_FENCING_TOKEN" >>"$1"
  if [ -e "$1.finish" ]; then
    echo 'done' >>"$1"
    exit 0
  fi
  read -r -t 0.1 -u 3
done
exit 1
