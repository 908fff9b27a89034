"""Stops a secured, persistent server for longer than a lease while real clients hold and await locks. Needs root."""

from __future__ import annotations

import os
import re
import subprocess
import time
from pathlib import Path

from security_guide import CERTIFICATE, CLIENT, KINDS, REMOTE, SERVER, TOKEN, await_log, prepare_hosts
from service import START_TIMEOUT, TIMEOUT, eventually
from workers import JAVA, Job, isolate, shell

OUTAGE = 35
FLOM = ("flom", "-a", "locks.example.com", "--tls-ca-certificate=ca.pem", "--token-file=token")


def start() -> subprocess.Popen[bytes]:
    command = (*JAVA, "-jar", f"{os.getcwd()}/service/flomd.jar", "--flom.cluster.data-directory=/var/lib/flomd/data")
    with Path("server.log").open("w") as log:
        server = subprocess.Popen(command, cwd="/etc/flomd", stdout=log, stderr=log)
    await_log("is up after")
    return server


def flom(name: str, status: int, *options: str) -> subprocess.Popen[str]:
    """Start a job that ends with this status when its file is removed."""
    job = f"touch {name}; while [ -e {name} ]; do sleep 0.2; done; exit {status}"
    command = (*REMOTE, *FLOM, "-r", f"/{name}", *options, "--", "sh", "-c", job)
    process = subprocess.Popen(command, stderr=subprocess.PIPE, text=True)
    eventually(f"the start of {name}", Path(name).exists, START_TIMEOUT)
    return process


def check_exit(process: subprocess.Popen[str], status: int, message: str) -> None:
    output = process.communicate(timeout=TIMEOUT)[1]
    assert process.returncode == status, (process.returncode, output)
    assert re.fullmatch(message, output, re.DOTALL), output


def main() -> None:
    isolate()
    prepare_hosts()
    shell("systemctl() { :; }\n" + CERTIFICATE + TOKEN + SERVER)
    server = start()
    variables = dict(re.findall(r"^(FLOM_\w+)=(.*)", shell(CLIENT + "echo; env", *REMOTE), re.MULTILINE))
    holders = [Job(kind, variables, prefix=REMOTE) for kind in KINDS]
    for holder in holders:
        holder.await_start()
    waiters = [Job(holder.kind, variables, holder.name, REMOTE) for holder in holders]
    silent, watched, killed = flom("silent", 3), flom("watched", 4, "--progress=yes"), flom("killed", 0)
    plain, kept = flom("plain", 5), flom("kept", 0, "-o", "0", "--keep=1h", "--keep-if=success")
    eventually("the waiters", lambda: shell("flom --show").count("waits") == len(KINDS), START_TIMEOUT)

    server.terminate()
    assert server.wait(TIMEOUT) == 0
    shell("rm silent plain kept")
    time.sleep(OUTAGE)
    assert [job.poll() for job in (silent, plain, kept)] == [None] * 3, "flom stays until its release is stored"
    plain.terminate()
    check_exit(plain, 5, "flom: warning: no server has confirmed the release of '/plain'; .*")
    kept.terminate()
    check_exit(kept, 0, ".*no server confirmed the keep time.*")
    start()

    check_exit(silent, 3, "")
    eventually("the return of all other clients", lambda: shell("flom --show").count("not returned") == 2)
    for holder, waiter in zip(holders, waiters):
        holder.finish()
        waiter.await_start()
        waiter.finish()
        assert waiter.steps()[0] >= holder.steps()[-1], holder.kind
    shell("rm watched")
    check_exit(watched, 4, r"flom: server \S+ is restarting; locks stay held if it returns within 270s\n")
    killed.kill()
    shell(" ".join(FLOM) + " -r /killed -r /silent -o 20s -- true", *REMOTE)
    print(f"restarts: passed, with an outage of more than {OUTAGE} s")


if __name__ == "__main__":
    main()
