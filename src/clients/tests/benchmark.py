"""Measures both libraries beside the Lock of redis-py, in one run. Needs redis-server and the package redis."""

from __future__ import annotations

import argparse
import contextlib
import random
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path

from relay import Relay
from service import PROJECT, Service, free_ports
from stage import PROGRAMS, Program, environment

PYTHON = (sys.executable, str(PROGRAMS / "measured.py"))
LIBRARIES = {
    "flomd, Python": (*PYTHON, "flomd"),
    "flomd, Node": ("node", str(PROGRAMS / "measured.mjs")),
    "redis-py": (*PYTHON, "redis", "0.1"),
    "redis-py, `sleep=0.001`": (*PYTHON, "redis", "0.001"),
}
PROCESSES = 4
SECONDS = 2
HAND_OVERS = 10


def count_locks(programs: list[Program], seconds: float = SECONDS) -> list[float]:
    """Return how many locks a second each program takes while all use one name."""
    for program in programs:
        program.send("loop", seconds=seconds)
    return [program.expect("counted")["rate"] for program in programs]


def hand_over(holder: Program, waiter: Program) -> float:
    """Return the milliseconds from the call that releases the lock until the waiting process has it."""
    holder.send("acquire")
    holder.expect("acquired")
    waiter.send("acquire")
    time.sleep(random.uniform(0.05, 0.15))
    holder.send("release")
    acquired, released = waiter.expect("acquired"), holder.expect("released")
    waiter.send("release")
    waiter.expect("released")
    return float(acquired["time"] - released["time"]) * 1000


def count_distant_locks(service: Service) -> float:
    """Return how many locks a second 200 asyncio tasks take, each with its own name, if an answer needs 50 ms."""
    with Relay(service.port) as relay:
        relay.latency = 0.05
        command = (sys.executable, str(PROGRAMS / "worker_habits.py"), "many_tasks", "/distant", "15")
        return float(Program(command, environment(FLOM_URL=relay.url)).expect("counted")["rate"])


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=3)
    parser.add_argument("--jar", type=Path, default=PROJECT / "target/flomd.jar")
    arguments = parser.parse_args()
    samples: dict[str, dict[str, list[float]]] = defaultdict(lambda: defaultdict(list))

    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        (redis_port,) = map(str, free_ports(1))
        command = ["redis-server", "--bind", "127.0.0.1", "--port", redis_port, "--save", ""]
        stack.callback(subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL).kill)
        service = Service(arguments.jar, folder, java="-XX:+TieredCompilation")
        stack.callback(service.kill)
        service.await_ready()
        variables = environment(FLOM_URL=service.url, REDIS_PORT=redis_port)
        groups = {name: [Program(command, variables) for _ in range(PROCESSES)] for name, command in LIBRARIES.items()}
        for name, programs in groups.items():
            for program in programs:
                stack.callback(program.kill)
            count_locks(programs, 70 if name.startswith("flomd") else 1)  # The JVM compiles the server meanwhile.
        for _ in range(arguments.rounds):
            for name, programs in groups.items():
                samples["1 process: locks/s"][name] += count_locks(programs[:1])
                rates = count_locks(programs)
                samples[f"{PROCESSES} processes, 1 name: locks/s"][name].append(sum(rates))
                samples[f"{PROCESSES} processes, 1 name: fairness"][name].append(min(rates) / max(rates))
                samples["handover from holder to waiter, ms"][name] += [
                    hand_over(*programs[:2]) for _ in range(HAND_OVERS)
                ]
        distant = statistics.median(count_distant_locks(service) for _ in range(arguments.rounds))

    print(f"200 asyncio tasks, 50 ms of latency: {distant:.0f} locks/s\n")
    print("| |", " | ".join(LIBRARIES), "|")
    print("|---" * (len(LIBRARIES) + 1) + "|")
    for row, by_library in samples.items():
        medians = [statistics.median(values) for values in by_library.values()]
        print("|", row, "|", " | ".join(f"{x:,.0f}" if x >= 100 else f"{x:.2f}" for x in medians), "|")


if __name__ == "__main__":
    main()
