"""Time that includes sleep, backoff, and helpers for threads and tasks."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import logging
import math
import random
import threading
import time
import weakref
from collections.abc import Callable, Iterator

log = logging.getLogger("flomd")

# The client gives up its lock this part of the TTL or the hold time, whichever is shorter, before the server does.
SAFETY_MARGIN = 1 / 5

# freezegun replaces time.time and time.monotonic in every module, but the server's time goes on.
monotonic: Callable[[], float]
wall_clock: Callable[[], float]
if hasattr(time, "clock_gettime"):
    monotonic = functools.partial(time.clock_gettime, time.CLOCK_MONOTONIC)
    wall_clock = functools.partial(time.clock_gettime, time.CLOCK_REALTIME)
else:
    monotonic, wall_clock = functools.partial(time.monotonic), functools.partial(time.time)


class Deadline:
    """A point in time, some seconds from now.

    The monotonic clock stands still while the host sleeps, and the wall clock can be set back. The deadline
    therefore passes as soon as either of them says so.
    """

    def __init__(self, seconds: float) -> None:
        self._monotonic = monotonic() + seconds
        self._wall = wall_clock() + seconds

    def remaining(self) -> float:
        return min(self._monotonic - monotonic(), self._wall - wall_clock())

    def passed(self) -> bool:
        return monotonic() >= self._monotonic or wall_clock() >= self._wall

    def plus(self, seconds: float) -> Deadline:
        later = Deadline.__new__(Deadline)
        later._monotonic, later._wall = self._monotonic + seconds, self._wall + seconds
        return later

    def or_later(self, other: Deadline) -> Deadline:
        return other if other._monotonic > self._monotonic else self


class Signal:
    """Wakes one thread. Unlike threading.Event, it cannot be left locked by an exception from a signal handler."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._lock.acquire()

    def set(self) -> None:
        with contextlib.suppress(RuntimeError):  # It is already set.
            self._lock.release()

    def take(self, timeout: float) -> bool:
        """Wait until it is set, and clear it. Return false after the timeout."""
        return self._lock.acquire(timeout=max(timeout, 0))


def current_actor() -> Callable[[], object]:
    """Return a weak reference to the running task, or else to this thread."""
    loop = asyncio._get_running_loop()
    return weakref.ref((loop and asyncio.current_task(loop)) or threading.current_thread())


def pauses(longest: float = 1.0) -> Iterator[float]:
    """Yield the pauses between attempts: exponential backoff with jitter."""
    pause = 0.05
    while True:
        yield random.uniform(pause / 2, pause)
        pause = min(2 * pause, longest)


def duration(seconds: float | None) -> str | None:
    """Format a time as the server expects it."""
    return None if seconds is None else f"{math.ceil(seconds * 1000)}ms"
