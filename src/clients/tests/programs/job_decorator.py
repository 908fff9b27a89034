"""Checks what APScheduler and other callers see of a function with once_per(). It needs no server."""

from __future__ import annotations

import asyncio
import os
import unittest
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

from apscheduler.events import EVENT_JOB_ERROR, EVENT_JOB_EXECUTED
from apscheduler.schedulers.asyncio import AsyncIOScheduler

import flomd
from flomd.testing import FakeClient

client = FakeClient()
raises = unittest.TestCase().assertRaisesRegex


@client.once_per("/plain", "day")
def plain(number: int) -> int:
    return number


@client.once_per("/nested", "day")
async def nested(number: int) -> int:
    with raises(flomd.DeadlockError, "deadlock"):
        await client.lock("/nested/part").acquire_async()
    return number


@client.once_per("/fenced", "day")
def fenced() -> None:
    lock = flomd.job_lock()
    lock.check()
    assert asyncio.run(inner()) == lock.token + 1
    assert flomd.job_lock() is lock
    client.revoke("/fenced")
    lock.check()
    raise AssertionError("the job has continued without its lock")


@client.once_per("/inner", "day")
async def inner() -> int:
    return flomd.job_lock().token


def generator() -> Iterator[int]:
    yield 1


async def schedule() -> None:
    scheduler = AsyncIOScheduler(timezone="UTC")
    results: asyncio.Queue[object] = asyncio.Queue()
    scheduler.add_listener(lambda event: results.put_nowait(event.retval), EVENT_JOB_EXECUTED | EVENT_JOB_ERROR)
    scheduler.start()
    for name, function in {"plain": plain, "nested": nested}.items():
        job = scheduler.add_job(function, args=[7], misfire_grace_time=None)
        assert (job.name, job.func_ref) == (name, f"__main__:{name}")
        assert await results.get() == 7
        assert client.outcomes(f"/{name}") == ["succeeded"]


asyncio.run(schedule())
with raises(flomd.LockLostError, "revoked"):
    fenced()
with raises(RuntimeError, "not running a job"):
    flomd.job_lock()
with raises(TypeError, "generator"):
    client.once_per("/lazy", "day")(generator)
with raises(TypeError, "generator"):
    client.once_per("/lazy", "day")(lambda: generator())()
assert client.outcomes("/lazy") == ["failed"]

# The interpreter joins this thread, so it exits in time only if the call stops waiting for its server.
ThreadPoolExecutor().submit(flomd.Client(os.environ["DEAD_URL"]).once_per("/waiting", "day")(print))
