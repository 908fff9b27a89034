"""APScheduler under gunicorn and node-cron, with four workers each, share one job with flom through faults.

All call the job three times a minute, and append what they do to the file "events". The file "hold-MINUTE" keeps that
minute's job running, and "absent-KIND-MINUTE" keeps some callers away, so that the test can choose the holder.
"""

from __future__ import annotations

import contextlib
import os
import signal
import subprocess
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path
from typing import NamedTuple

from service import PROJECT, Service, eventually
from stage import PROGRAMS, environment

TOOLS = PROJECT / "target/clients"
KINDS = {"python", "node", "flom"}
WORKERS = 8
CRON = """
while sleep $((20 - $(date +%s) % 20)); do
  export minute=$(($(date +%s) / 60))
  [ -e absent-flom-$minute ] && continue
  echo $minute flom 0 call >>events
  {
    "$@" -r /shared --once-per=minute -- sh -c 'for step in start done; do echo $minute flom 0 $step; done >>events'
    [ $? = 93 ] && echo $minute flom 0 told >>events
  } &
done
"""


class Actor(NamedTuple):
    kind: str
    pid: int


def actors(minute: int, event: str) -> list[Actor]:
    lines = [line.split() for line in Path("events").read_text().split("\n")[:-1]]
    return [Actor(kind, int(pid)) for when, kind, pid, what in lines if (int(when), what) == (minute, event)]


def await_all_calls(minute: int) -> None:
    eventually("a call of every worker and of flom", lambda: len(set(actors(minute, "call"))) > WORKERS)


def outcomes(service: Service, minute: int) -> list[str]:
    name = time.strftime("%Y-%m-%dT%H:%MZ", time.gmtime(minute * 60))
    return [run["outcome"] for run in service.job("/shared")["runs"] if run["id"] == name]


def await_success(service: Service, minute: int) -> None:
    eventually("the success", lambda: outcomes(service, minute) == ["succeeded"])


def next_minute() -> int:
    return int(time.time() + 2) // 60 + 1


@contextlib.contextmanager
def running_in(kind: str) -> Iterator[int]:
    """Let a caller of this kind start the next run, and keep it running."""
    minute = next_minute()
    hold, absences = Path(f"hold-{minute}"), [Path(f"absent-{other}-{minute}") for other in KINDS - {kind}]
    for file in (hold, *absences):
        file.touch()
    assert eventually("the start", lambda: actors(minute, "start"))[0].kind == kind
    for file in absences:
        file.unlink()
    yield minute
    hold.unlink()


def run_without_faults(service: Service) -> None:
    minute = next_minute()
    await_all_calls(minute)
    await_success(service, minute)
    with running_in("flom") as minute:
        await_all_calls(minute)
    await_success(service, minute)
    assert not Path("callers.log").read_text()
    assert not service.request("GET", "/api/v1/jobs?failing=true")["items"]


def finish_during_restart(service: Service, kind: str) -> None:
    with running_in(kind) as minute:
        service.stop()
        assert not actors(minute, "done")
    eventually("the end of the work", lambda: actors(minute, "done"))
    service.start()
    service.await_ready()
    await_success(service, minute)


def kill_holder(service: Service, kind: str) -> int:
    with running_in(kind) as minute:
        os.kill(actors(minute, "start")[0].pid, signal.SIGKILL)
        eventually("the news of the failure", lambda: {actor.kind for actor in actors(minute, "told")} == KINDS)
    assert service.job("/shared")["state"] == "failed"
    return minute


def call_after_crash(service: Service) -> int:
    minute = next_minute()
    service.kill()
    await_all_calls(minute)
    assert not actors(minute, "start")
    service.start()
    service.await_ready()
    await_success(service, minute)
    return minute


def start_callers(service: Service, stack: contextlib.ExitStack) -> None:
    variables = environment(
        FLOM_URL=service.url, NODE_PATH=f"{TOOLS}/node_modules", FLOM_JAR=f"{PROJECT}/target/flom.jar"
    )
    variables["PYTHONPATH"] += f":{PROGRAMS}"
    flom = (f"{PROJECT}/src/main/scripts/flom", "-a", "127.0.0.1", "-p", str(service.lock_port), "-d", "0")
    Path("events").touch()
    with Path("callers.log").open("a") as log:
        for command in (
            (f"{TOOLS}/python/bin/gunicorn", "-c", "python:scheduled_app", "-b", "127.0.0.1:0", "scheduled_app"),
            ("node", f"{PROGRAMS}/scheduled_app.mjs"),
            ("env", "-u", "FLOM_TOKEN", "bash", "-c", CRON, "cron", *flom),
        ):
            process = subprocess.Popen(command, env=variables, stdout=log, stderr=log, start_new_session=True)
            stack.enter_context(process)
            stack.callback(os.killpg, process.pid, signal.SIGKILL)
    stack.callback(lambda: print(Path("callers.log").read_text(), end=""))
    eventually("the workers", lambda: len(actors(0, "ready")) == WORKERS)


def main() -> None:
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as stack:
        os.chdir(folder)
        service = Service(PROJECT / "target/flomd.jar", Path(folder), f"--flom.cluster.data-directory={folder}/data")
        stack.callback(service.kill)
        service.await_ready()
        start_callers(service, stack)

        first = next_minute()
        run_without_faults(service)
        for kind in ("python", "node"):
            finish_during_restart(service, kind)
        killed = [kill_holder(service, kind) for kind in ("python", "node")]
        last = call_after_crash(service)

        for minute in range(first, last + 1):
            starts, recorded = actors(minute, "start"), outcomes(service, minute)
            print(f"minute {minute - first}: {len(actors(minute, 'call'))} calls, started by {starts}, {recorded}")
            assert len(starts) == 1
            assert (actors(minute, "done"), recorded) == (
                ([], ["lost"]) if minute in killed else (starts, ["succeeded"])
            )
    print("schedulers: passed")


if __name__ == "__main__":
    main()
