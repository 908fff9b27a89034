"""Programs for the scenarios that apply only to Python. Arguments: the name of a function, and that of a lock."""

from __future__ import annotations

import asyncio
import contextlib
import json
import os
import pickle
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import flomd

name = sys.argv[2]
client = flomd.Client(ttl=8)


def emit(event: str) -> None:
    print(json.dumps({"event": event}), flush=True)


def raises(kind: type[BaseException], call: Callable[[], object]) -> BaseException:
    try:
        call()
    except kind as error:
        return error
    raise AssertionError(f"no {kind.__name__}")


def wait_for_loss() -> None:
    with client.lock(name) as lock:
        emit("begun")
        lock.lost.wait(120)
        assert not lock.is_held()
        raises(flomd.LockLostError, lock.check)
        sys.exit(0)


def exit_on_loss() -> None:
    signal.signal(signal.SIGTERM, lambda *_: None)
    with client.lock(name, on_lost=lambda error: os._exit(75)):
        emit("begun")
        time.sleep(120)
        emit("finished")


def run_child() -> None:
    with client.lock(name) as lock:
        child = subprocess.Popen("sleep 120; echo finished", shell=True, start_new_session=True)
        emit("begun")
        try:
            while child.poll() is None and not lock.lost.wait(1):
                pass
        finally:
            if child.poll() is None:
                os.killpg(child.pid, signal.SIGKILL)
                child.wait()


def await_loss() -> None:
    async def main() -> None:
        with contextlib.suppress(flomd.LockLostError):
            async with client.lock(name):
                emit("begun")
                await asyncio.sleep(120)
            emit("finished")
        # No cancellation may be left over for the code after the block.
        await asyncio.sleep(0.01)
        assert sys.version_info < (3, 11) or asyncio.all_tasks().pop().cancelling() == 0
        emit("stopped")

    asyncio.run(main())


def fork() -> None:
    with client.lock(name + "-idle"), client.lock(name + "-idle-too"):
        pass
    with client.lock(name) as lock:
        if os.fork() == 0:
            assert not lock.is_held()
            raises(flomd.LockBusyError, client.lock(name, wait=0).acquire)
            client.lock(name + "-child").acquire()
            sys.exit(0)
        assert os.wait()[1] == 0
        emit("alone")
        input()


def share_one_lock() -> None:
    lock = client.lock(name)
    inside: list[int] = []

    @lock
    def add(number: int) -> int:
        inside.append(number)
        time.sleep(0.002)
        return sum(inside.pop() for _ in range(len(inside)))

    @lock
    async def add_async(number: int) -> int:
        inside.append(number)
        await asyncio.sleep(0.002)
        return sum(inside.pop() for _ in range(len(inside)))

    async def main() -> list[int]:
        # More waiters than the default executor of a small machine has threads.
        return await asyncio.gather(*map(add_async, range(12)))

    with ThreadPoolExecutor(4) as executor:
        assert list(executor.map(add, range(12))) == list(range(12))
        assert asyncio.run(main()) == list(range(12))
        lock.__enter__()
        raises(RuntimeError, lock.__enter__)
        executor.submit(lock.__exit__, None, None, None).result()
    held = client.lock(name, wait=0).acquire()
    held.release()
    held.release()
    assert add.__name__ == "add"
    for thread in threading.enumerate():
        if thread is not threading.current_thread():
            thread.join()


def make_mistakes() -> None:
    untyped: Any = client

    def generator() -> Iterator[int]:
        yield 1

    assert "'timeout'" in str(raises(TypeError, lambda: untyped.lock(name, timeout=5)))
    raises(TypeError, lambda: untyped.lock(name, 5))
    raises(TypeError, lambda: untyped.semaphore(name, 2, shared=True))
    raises(TypeError, lambda: client.lock(name)(generator))
    raises(ValueError, lambda: client.lock(name, wait=-1))
    for elements in (["a.b", "c"], "abc", {"a", "b"}):
        raises(ValueError, lambda elements=elements: untyped.pool(elements))  # type: ignore[misc]
    raises(ValueError, lambda: flomd.Client("locks.example.com:8080"))
    raises(ValueError, lambda: flomd.Client([]))
    raises(ValueError, lambda: flomd.Client(ttl=0))
    raises(ValueError, lambda: flomd.Client(stop_time=-1))
    raises(ValueError, lambda: flomd.Client(stop_time=3600.001))
    assert "hunter2" not in str(raises(ValueError, lambda: flomd.Client("http://me:hunter2@example.com")))
    with flomd.Client(token=lambda: os.environ["FLOM_TOKEN"] + "\n", name="first").lock(name):
        copy = pickle.loads(pickle.dumps(raises(flomd.LockBusyError, client.lock(name, wait=0).acquire)))
        assert copy.holder == flomd.Holder(name, "first", None)


globals()[sys.argv[1]]()
