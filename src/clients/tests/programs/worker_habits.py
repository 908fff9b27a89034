"""Programs for scenarios_of_workers.py. Arguments: the name of a function, and that of a lock."""

from __future__ import annotations

import asyncio
import contextlib
import ctypes
import itertools
import json
import multiprocessing
import random
import signal
import sys
import threading
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from types import FrameType
from unittest import TestCase

import flomd

name = sys.argv[2]
client = flomd.Client()
raises = TestCase().assertRaises


class TimeLimitError(Exception):
    pass


def take(copy: flomd.Client, lock: flomd.Lock) -> int:
    with copy.lock(name + "-2"), lock as held:
        return held.token


def process_pool() -> None:
    lock = client.lock(name, shared=True)
    with lock, multiprocessing.get_context("spawn").Pool(1) as pool:
        assert len(set(pool.starmap(take, [(client, lock)] * 4, chunksize=1))) == 4


def moved_blocks() -> None:
    slots, together = client.semaphore(name, 3), threading.Barrier(3)

    def with_pop_all() -> tuple[flomd.HeldLock, Callable[[], None]]:
        with contextlib.ExitStack() as stack:
            return stack.enter_context(slots), stack.pop_all().close

    def with_hooks() -> tuple[flomd.HeldLock, Callable[[], None]]:
        return slots.__enter__(), lambda: slots.__exit__(None, None, None)

    def use(turn: int, begin: Callable[[], tuple[flomd.HeldLock, Callable[[], None]]]) -> None:
        held, end = begin()
        for step in range(3):
            together.wait(60)
            if step == turn:
                end()
            assert held.is_held() == (step < turn)

    for ways in ([with_pop_all] * 3, [with_hooks] * 3, [with_hooks, with_pop_all, with_hooks]):
        with ThreadPoolExecutor(3) as threads:
            list(threads.map(use, range(3), ways))


def limit_at_each_call() -> None:
    """Raise where the interpreter runs signal handlers: when a function begins, and after a built-in one returns."""
    lock, countdown = client.lock(name, wait=0, hold=600), 0

    def interrupt(frame: FrameType, event: str, argument: object) -> None:
        nonlocal countdown
        # A generator that is being discarded runs no signal handler.
        if event == "c_return" or (event == "call" and frame.f_code.co_name != "pauses"):
            countdown -= 1
            if countdown == 0:
                raise TimeLimitError

    for position in itertools.count(1):
        with lock:
            countdown = position
        with contextlib.suppress(TimeLimitError):
            sys.setprofile(interrupt)
            with lock:
                pass
            sys.setprofile(None)
            assert countdown > 0, f"the limit at call {position} was swallowed"
            assert position > 100
            return


def timeout_errors() -> None:
    fired = []

    def interrupt(*_: object) -> None:
        fired.append(True)
        raise TimeoutError("the job timed out")

    signal.signal(signal.SIGALRM, interrupt)
    for _ in range(30):
        with client.lock(name, wait=30):
            fired.clear()
        with raises(TimeoutError):
            signal.setitimer(signal.ITIMER_REAL, random.uniform(0.001, 0.02))
            while not fired:
                with client.lock(name):
                    pass


def long_calls() -> None:
    with flomd.Client(ttl=15).lock(name) as held:
        for _ in range(9):
            held.check()
            ctypes.PyDLL(None).sleep(3)  # The call keeps the interpreter lock.


async def many_tasks() -> None:
    async def work(number: int) -> None:
        for _ in range(rounds):
            async with client.lock(f"{name}-{number}"):
                pass

    rounds, began = int(sys.argv[3]), time.monotonic()
    await asyncio.gather(*map(work, range(200)))
    print(json.dumps({"event": "counted", "rate": 200 * rounds / (time.monotonic() - began)}))


if __name__ == "__main__" and (coroutine := globals()[sys.argv[1]]()):
    asyncio.run(coroutine)
