"""Calls scheduled jobs as a scenario commands. Usage: job_driver.py python|asyncio OPTIONS"""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import queue
import sys
import threading
from typing import Any

import flomd
from flomd.testing import FakeClient

options = json.loads(sys.argv[2])
fake = FakeClient()
client = fake if options.pop("fake", False) else flomd.Client(**options)
endings: queue.SimpleQueue[str] = queue.SimpleQueue()
working: list[asyncio.Task[Any]] = []


def emit(event: str, **members: object) -> None:
    os.write(1, json.dumps({"event": event, **members}).encode() + b"\n")


def finish() -> str:
    ending = endings.get()
    if ending == "raise":
        raise flomd.LockBusyError("the work needs another lock")
    if ending == "cancel":
        sys.exit(0)
    return "done"


def work(run: str) -> str:
    emit("working")
    return finish()


async def work_async(run: str) -> str:
    emit("working")
    while endings.empty():
        with contextlib.suppress(asyncio.CancelledError):
            await asyncio.sleep(0.02)
    return finish()


def call(name: str, run: str | None = None, **given: Any) -> None:  # noqa: ANN401 (these are JSON values)
    try:
        once = client.once_per(name, run_id=str if run else None, **given)
        if sys.argv[1] == "python":
            result = once(work)(run or "")
        else:
            with contextlib.closing(asyncio.new_event_loop()) as loop:
                working.append(loop.create_task(once(work_async)(run or "")))
                result = loop.run_until_complete(working[-1])
    except (asyncio.CancelledError, SystemExit):
        emit("cancelled")
    except Exception as error:
        emit("error", type=type(error).__name__, reason=getattr(error, "reason", None), message=str(error))
    else:
        emit("returned", result=result)


def cancel() -> None:
    working[-1].cancel()
    endings.put("return")


for line in sys.stdin:
    arguments = json.loads(line)
    command = arguments.pop("command")
    if command == "call":
        threading.Thread(target=call, daemon=arguments.pop("daemon", True), kwargs=arguments).start()
    elif command == "fake":
        emit("fake", result=getattr(fake, arguments["method"])(*arguments["arguments"]))
    elif command == "cancel" and working:
        working[-1].get_loop().call_soon_threadsafe(cancel)
    elif command == "exit":
        sys.exit(0)
    else:
        endings.put(command)
