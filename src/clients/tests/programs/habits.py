"""Programs for scenarios_of_leases.py. Arguments: the name of a function, and that of a lock."""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import sys
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from unittest import TestCase, mock

import flomd

name = sys.argv[2]
client = flomd.Client(name="the program")
raises = TestCase().assertRaisesRegex


def emit(event: str, **members: object) -> None:
    print(json.dumps({"event": event, **members}), flush=True)


@contextlib.contextmanager
def wrapped(lock: flomd.Lock) -> Iterator[flomd.HeldLock]:
    with lock as held:
        yield held


def count_sockets() -> int:
    return sum(path.is_socket() for path in Path("/proc/self/fd").iterdir())


async def crowd() -> None:
    order, threads, sockets = [], [0], [0]

    async def wait(number: int) -> None:
        async with client.lock(name):
            order.append(number)
            if number % 100 == 0:
                threads.append(threading.active_count())
                sockets.append(count_sockets())

    held = await asyncio.gather(*(client.lock(f"{name}-{number}").acquire_async() for number in range(1000)))
    async with client.lock(name):
        waiters = asyncio.gather(*map(wait, range(10_000)))
        await asyncio.sleep(0)
        # Calls for one name keep their order, so all waiters are queued when this one is refused.
        with raises(flomd.LockBusyError, "is held by"):
            await client.lock(name, wait=0).acquire_async()
    await waiters
    await asyncio.gather(*(lock.release_async() for lock in held))
    assert order == list(range(10_000))
    emit("counted", threads=max(*threads, threading.active_count()), sockets=max(*sockets, count_sockets()))


def churn() -> None:
    held = client.lock(name).acquire()
    emit("begun")
    input()
    for _ in range(70):
        client.lock(name + "-other").acquire().release()
    held.lost.wait()
    emit("lost")


def burst() -> None:
    brief = flomd.Client(ttl=15)
    with ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda number: brief.lock(f"{name}-{number}").acquire().release(), range(32)))
    with brief.lock(name):
        emit("begun")
        input()
    emit("left")


def hold_and_wait() -> None:
    with client.lock(name + "-held"):
        # The child outlives this process, and inherits its sockets.
        if os.fork() == 0:
            os.read(0, 1)
            os._exit(0)
        client.lock(name).acquire()


def threadless() -> None:
    flomd.Client(ttl=8).lock(name, on_lost=lambda error: emit("lost")).acquire()
    with mock.patch("threading.Thread.start", side_effect=RuntimeError("can't start new thread")):
        emit("begun")
        input()


async def deadlocks() -> None:
    with wrapped(client.lock(name)), raises(flomd.DeadlockError, "deadlock"):
        client.lock(name).acquire()
    entered = {"a": asyncio.Event(), "b": asyncio.Event()}

    async def both(first: str, second: str) -> None:
        async with client.lock(name + first):
            entered[first].set()
            await entered[second].wait()
            async with client.lock(name + second):
                pass

    results = await asyncio.gather(both("a", "b"), both("b", "a"), return_exceptions=True)
    assert set(map(type, results)) == {type(None), flomd.DeadlockError}, results
    async with client.lock(name):
        background = asyncio.create_task(client.lock(name).acquire_async())
        await asyncio.sleep(2)
    await (await background).release_async()


def idioms() -> None:
    with raises(TypeError, "coroutine, which would run without the lock"):
        asyncio.run(client.lock(name)(lambda: asyncio.sleep(0))())
    with raises(TypeError, "generator, which would run without the lock"):
        client.lock(name)(wrapped)(client.lock(name))
    with raises(ValueError, "gpu0"):
        client.pool(["gpu-0", "gpu-1"])
    threading.Timer(2, client.lock(name).acquire().release).start()
    client.lock(name, wait=True).acquire().release()


def extend() -> None:
    assert client.lock(name).holder() is None
    with client.lock(name, hold=8, reason="backup") as held:
        held.extend(600)
        time.sleep(10)
        assert client.lock(name).holder() == flomd.Holder(name, "the program", "backup")
    with client.lock(name, shared=True) as held, raises(ValueError, "no hold time"):
        assert client.lock(name, shared=True).holder() is None
        held.extend(1)


def blocks() -> None:
    pool = client.pool([f"a{os.getpid()}", f"b{os.getpid()}"], wait=0)
    with ThreadPoolExecutor(1) as thread:
        first, second = wrapped(pool), wrapped(pool)
        held = [thread.submit(block.__enter__).result() for block in (first, second)]
        first.__exit__(None, None, None)
        assert [lock.is_held() for lock in held] == [False, True]
        with contextlib.ExitStack() as stack:
            stack.enter_context(pool)
        assert held[1].is_held()
        second.__exit__(None, None, None)
        thread.submit(pool.__enter__).result()
        with raises(RuntimeError, "cannot be told apart"):
            thread.submit(pool.__enter__).result()
        assert pool.holder() is None


if coroutine := globals()[sys.argv[1]]():
    asyncio.run(coroutine)
