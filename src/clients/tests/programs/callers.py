"""Makes concurrent calls with one client, in threads or tasks, and reports how each one ends."""

from __future__ import annotations

import asyncio
import contextlib
import json
import pickle
import sys
import threading
import time
from collections.abc import Iterator
from wsgiref.util import setup_testing_defaults

import flomd
from flomd import _support
from flomd.testing import FakeClient

output = threading.Lock()


def emit(event: str, **members: object) -> None:
    with output:
        print(json.dumps({"event": event, **members}), flush=True)


@contextlib.contextmanager
def reporting() -> Iterator[None]:
    try:
        yield
    except asyncio.CancelledError:
        emit("cancelled")
    except flomd.FlomdError as error:
        emit("error", type=type(error).__name__, message=str(error))
    else:
        emit("done")


def call(lock: flomd.Lock) -> None:
    with reporting(), lock:
        pass


def serve(lock: flomd.Lock) -> None:
    """Make the call as a WSGI server does while it streams a response, after the application has returned."""

    def body() -> Iterator[bytes]:
        call(lock)
        yield b""

    environ: dict[str, object] = {}
    setup_testing_defaults(environ)
    list(body())


async def call_async(lock: flomd.Lock) -> None:
    with reporting():
        async with lock:
            pass


kind, name, options = sys.argv[1], sys.argv[2], json.loads(sys.argv[3])
limit = {"max_outage_waiters": options["maxOutageWaiters"]} if "maxOutageWaiters" in options else {}
timeout = options["timeoutMs"] / 1000 if "timeoutMs" in options else None
client = pickle.loads(pickle.dumps(flomd.Client(timeout=timeout, **limit)))
FakeClient(**limit)
loop = asyncio.new_event_loop()
threading.Thread(target=loop.run_forever, daemon=True).start()
tasks = []
for command in map(json.loads, sys.stdin):
    if command["command"] == "call":
        for _ in range(command["count"]):
            shared = client.lock(name, shared=True, wait=command["waitMs"] / 1000)
            if kind == "asyncio":
                tasks.append(asyncio.run_coroutine_threadsafe(call_async(shared), loop))
            else:
                threading.Thread(target=serve if command.get("wsgi") else call, args=(shared,), daemon=True).start()
    elif command["command"] == "cancel":
        for task in tasks:
            task.cancel()
    else:
        _support.wall_clock = lambda: time.time() + 36
