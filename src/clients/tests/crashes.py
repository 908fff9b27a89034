"""Checks what the end of a process does to its lease. Needs root.

A crashed holder frees its lock early only with crash detection, and a live one never. A crashed waiter always leaves
its queue.
"""

from __future__ import annotations

import argparse
import collections
import contextlib
import random
import re
import signal
import subprocess
import tempfile
import time
from pathlib import Path

from relay import Relay
from service import START_TIMEOUT, eventually
from workers import GUIDE, JAVA, Job, isolate, shell

KINDS = ("spring", "java", "python", "node")
# With a TTL of 30 seconds, a lease that merely expires frees its lock after 20 seconds at the earliest.
EARLIEST_EXPIRY = 15


class Site(contextlib.ExitStack):
    """One or three servers with default timers."""

    def __init__(self, nodes: int, tls: bool) -> None:
        super().__init__()
        self.nodes = range(nodes)
        self.tls = tls
        self.scheme = "https" if tls else "http"
        self._folder = tempfile.mkdtemp(dir=".")
        self._processes = [self._start(node) for node in self.nodes]
        self.await_ready()

    def _start(self, node: int) -> subprocess.Popen[bytes]:
        options = [
            f"server.port={8080 + node}",
            f"flom.daemon.unicast-port={9000 + node}",
            "flom.discovery.enabled=false",
            "flom.admin.token-directory=",
            "flom.admin.clients-file=clients",
        ]
        if self.tls:
            options += ["flom.tls.client-auth=token", "flom.tls.certificate=host.pem", "flom.tls.private-key=host.key"]
        if len(self.nodes) > 1:
            members = ",".join(f"n{other}=127.0.0.{other + 1}" for other in self.nodes)
            options += [
                f"flom.cluster.node=n{node}",
                f"flom.cluster.members={members}",
                f"flom.cluster.data-directory={self._folder}/n{node}",
            ]
        else:
            options.append("flom.cluster.storage=memory")
        process = subprocess.Popen(
            (*JAVA, "-jar", "service/flomd.jar", *(f"--{option}" for option in options)), stdout=subprocess.DEVNULL
        )
        self.callback(process.wait)
        self.callback(process.kill)
        return process

    def await_ready(self) -> None:
        eventually(
            "the servers",
            lambda: all(self.get("actuator/health/readiness", node) for node in self.nodes),
            START_TIMEOUT,
        )

    def get(self, path: str, node: int = 0) -> str:
        return shell(f"curl -sf --cacert ca.pem {self.scheme}://localhost:{8080 + node}/{path} || true")

    def total(self, series: str) -> int:
        meters = "".join(self.get("actuator/prometheus", node) for node in self.nodes)
        return sum(map(int, re.findall(series + r" (\d+)", meters)))

    def waiters(self) -> int:
        return sum(map(int, re.findall(r"flom_waiters{.*} (\d+)", self.get("actuator/prometheus"))))

    def restart(self, node: int) -> None:
        self._processes[node].kill()
        self._processes[node].wait()
        self._processes[node] = self._start(node)

    def variables(self, relays: dict[int, Relay] | None = None, detection: bool = True) -> dict[str, str]:
        def addresses(first: int) -> list[str]:
            return [f"localhost:{relays[first + node].port if relays else first + node}" for node in self.nodes]

        secured = {"FLOM_CA_FILE": "ca.pem", "FLOM_CLIENT_CA_FILE": "ca.pem", "FLOM_CLIENT_TOKEN_FILE": "token"}
        return {
            "FLOM_CLIENT_SERVER": ",".join(addresses(9000)),
            "FLOM_URL": ",".join(f"{self.scheme}://{address}" for address in addresses(8080)),
            "FLOM_TOKEN": Path("token").read_text(),
            **(secured if self.tls else {}),
            **({"FLOM_CLIENT_CRASHDETECTION": "true"} if detection else {}),
        }


def handover_gaps(site: Site, way: str, detection: bool) -> list[float]:
    """End a holder of each kind, and return the seconds until their successors started."""
    holders = [Job(kind, site.variables(detection=detection)) for kind in KINDS]
    for holder in holders:
        holder.await_start()
    successors = [Job("python", site.variables(), holder.name) for holder in holders]
    eventually("the waiters", lambda: site.total("flom_waiters{.*}") >= len(KINDS))
    for holder in holders:
        if way == "exit":
            holder.file.with_suffix(".exit").touch()
        else:
            holder.process.send_signal(signal.Signals[way])
    gaps = {}
    for holder, successor in zip(holders, successors):
        successor.await_start()
        successor.finish()
        gaps[holder.kind] = round(successor.steps()[0] - holder.steps()[-1], 2)
    print(f"{len(site.nodes)} node(s), {site.scheme}, {way}, {detection=}: seconds between jobs: {gaps}", flush=True)
    return list(gaps.values())


def check_dead_waiters(site: Site) -> None:
    """End a waiter of each kind in each way, without crash detection."""
    variables = site.variables(detection=False)
    holder = Job("python", variables)
    holder.await_start()
    for way in (signal.SIGKILL, signal.SIGTERM):
        waiters = [Job(kind, variables, holder.name) for kind in KINDS]
        eventually("the waiters", lambda: site.waiters() == len(KINDS))
        began = time.monotonic()
        for waiter in waiters:
            waiter.process.send_signal(way)
        eventually("an empty queue", lambda: site.waiters() == 0, EARLIEST_EXPIRY)
        seconds = time.monotonic() - began
        print(f"{len(site.nodes)} node(s), {site.scheme}, {way.name}: waiters left in {seconds:.2f} s", flush=True)
    holder.finish()


def check_cuts(site: Site, cuts: int, chance: random.Random) -> None:
    """Cut connections while their holders are paused, so that none of them can correct a false verdict."""
    relays = {first + node: site.enter_context(Relay(first + node)) for first in (8080, 9000) for node in site.nodes}
    direct = [Job(kind, site.variables()) for kind in KINDS]
    proxied = [Job(kind, site.variables(relays)) for kind in KINDS]
    for job in direct + proxied:
        job.await_start()
    done: collections.Counter[str] = collections.Counter()
    while sum(done.values()) < cuts:
        paused = chance.sample(direct + proxied, 6)
        for job in paused:
            job.process.send_signal(signal.SIGSTOP)
        if len(site.nodes) > 1 and chance.random() < 0.07:
            site.restart(chance.choice(site.nodes))
            done["node"] += 1
        else:
            done["proxy"] += len(connections_of(proxied))
            for relay in relays.values():
                relay.cut()
            for port in connections_of(direct):
                # The kernel destroys one end and sends a reset to the other, as a firewall would.
                done["reset"] += bool(shell(f"ss -HKtn {chance.choice(('sport', 'dport'))} = :{port}"))
        time.sleep(chance.uniform(1.3, 2.5))
        for job in paused:
            job.process.send_signal(signal.SIGCONT)
        site.await_ready()
        time.sleep(1.5)
        for job in direct + proxied:
            assert job.process.poll() is None, job.output()
    for job in direct + proxied:
        job.finish()
    print(f"{len(site.nodes)} node(s), {site.scheme}: no lock was lost in these cuts: {dict(done)}", flush=True)


def connections_of(jobs: list[Job]) -> list[str]:
    found = re.findall(r":(\d+) +\S+ +users:.*pid=(\d+)", shell("ss -Htnp state established"))
    return [port for port, pid in found if int(pid) in [job.process.pid for job in jobs]]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "--full", action="store_true", help="use one and three nodes, with and without TLS, and 1,000 cuts"
    )
    parser.add_argument("--seed", type=int, default=1)
    arguments = parser.parse_args()
    isolate()
    shell(GUIDE[0] + GUIDE[1])
    chance = random.Random(arguments.seed)
    for nodes, tls in ((1, False), (1, True), (3, False), (3, True)) if arguments.full else ((1, True),):
        with Site(nodes, tls) as site:
            for way in ("SIGKILL", "SIGTERM", "exit"):
                assert all(0.9 < gap < EARLIEST_EXPIRY for gap in handover_gaps(site, way, detection=True))
            assert all(gap > EARLIEST_EXPIRY for gap in handover_gaps(site, "SIGTERM", detection=False))
            crashes = site.total('flom_leases_ended_total.*"crashed"}')
            assert crashes == 3 * len(KINDS), crashes
            check_dead_waiters(site)
            check_cuts(site, (100 if nodes == 1 else 400) if arguments.full else 30, chance)


if __name__ == "__main__":
    main()
