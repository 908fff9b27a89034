"""Carries out the commands of a scenario with the Python library, in its synchronous or its asyncio form."""

from __future__ import annotations

import asyncio
import contextlib
import ctypes
import json
import logging
import re
import signal
import sys
import threading
import time
import traceback
from collections.abc import Iterator
from typing import Any

import flomd
from flomd import _support

Json = dict[str, Any]

output = threading.Lock()
# Tells a cancellation by the scenario from the one with which asyncio handles Ctrl-C.
cancelled = threading.Event()


def emit(event: str, **members: object) -> None:
    with output:
        print(json.dumps({"event": event, "time": time.time(), **members}), flush=True)


def pythonic(options: Json) -> Json:
    """Convert options of the Node library: ``waitMs=500`` becomes ``wait=0.5``, and ``caFile`` ``ca_file``."""
    return {
        re.sub("[A-Z]", lambda capital: "_" + capital[0].lower(), name.removesuffix("Ms")): (
            value / 1000 if name.endswith("Ms") else value
        )
        for name, value in options.items()
    }


def lock_of(command: Json) -> flomd.Lock:
    resource = command["resource"]
    options = pythonic(command.get("options", {}))
    options["on_lost"] = lambda error: emit("lost", reason=error.reason)
    if isinstance(resource, dict) and "pool" in resource:
        return client.pool(resource.pop("pool"), **resource, **options)
    if isinstance(resource, dict):
        return client.semaphore(resource.pop("semaphore"), **resource, **options)
    return client.lock(*([resource] if isinstance(resource, str) else resource), **options)


def work(held: flomd.HeldLock) -> None:
    """Carry out the commands inside the block."""
    emit("held", token=str(held.token), elements=held.elements, shown=repr((client, held)))
    while (command := json.loads(input()))["command"] != "leave":
        if command["command"] == "fail":
            raise RuntimeError("the job failed")
        if command["command"] == "block":
            emit("blocking")
            ctypes.PyDLL(None).usleep(command["ms"] * 1000)  # The call keeps the interpreter lock.
            emit("unblocked", held=held.is_held())
            continue
        if command["command"] == "extend":
            held.extend(command["holdMs"] / 1000)
            emit("extended")
            continue
        set_clock(command["offsetMs"] / 1000)
        if held.is_held():
            emit("clock-set", held=True)


def set_clock(offset: float) -> None:
    _support.wall_clock = lambda: time.time() + offset


@contextlib.contextmanager
def reporting() -> Iterator[None]:
    try:
        yield
    except asyncio.CancelledError:
        if not cancelled.is_set():
            raise
        emit("cancelled")
    except Exception as error:
        traceback.print_exc()
        holder = error.holder if isinstance(error, flomd.LockBusyError) else None
        members = {name: getattr(error, name, None) for name in ("reason", "detail")}
        emit("error", type=type(error).__name__, message=str(error), holder=holder and holder._asdict(), **members)
    else:
        emit("left")


def run_block(lock: flomd.Lock) -> None:
    def cancel(*_: object) -> None:
        cancelled.set()
        raise asyncio.CancelledError

    signal.signal(signal.SIGUSR2, cancel)
    with reporting(), lock as held:
        work(held)


async def run_async_block(lock: flomd.Lock) -> None:
    task = asyncio.current_task()

    def cancel() -> None:
        assert task
        cancelled.set()
        task.cancel()

    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR2, cancel)
    with reporting():
        async with lock as held:
            # This blocks the event loop, which must neither stop the renewals nor hide a loss.
            work(held)


# A shell starts background jobs with SIGINT ignored.
signal.signal(signal.SIGINT, signal.default_int_handler)
# Each SIGHUP advances the clock by three minutes.
signal.signal(signal.SIGHUP, lambda *_: set_clock(_support.wall_clock() - time.time() + 180))
logging.basicConfig(level=logging.DEBUG)
client = flomd.Client(**pythonic(json.loads(sys.argv[2])))
while (request := json.loads(input()))["command"] == "lock":
    if sys.argv[1] == "asyncio":
        asyncio.run(run_async_block(lock_of(request)))
    else:
        run_block(lock_of(request))
lock_of(request).acquire()
