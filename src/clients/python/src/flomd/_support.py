"""Time that includes sleep, backoff, and worker threads."""

from __future__ import annotations

import logging
import math
import queue
import random
import threading
import time
from collections.abc import Callable, Iterator

log = logging.getLogger("flomd")

# The client gives up its lock this part of the TTL before the server does.
SAFETY_MARGIN = 1 / 5


class Deadline:
    """A point in time, some seconds from now.

    The monotonic clock stands still while the host sleeps, and the wall clock can be set back. The deadline
    therefore passes as soon as either of them says so.
    """

    def __init__(self, seconds: float) -> None:
        self._monotonic = time.monotonic() + seconds
        self._wall = time.time() + seconds

    def remaining(self) -> float:
        return min(self._monotonic - time.monotonic(), self._wall - time.time())

    def passed(self) -> bool:
        return self.remaining() <= 0

    def plus(self, seconds: float) -> Deadline:
        later = Deadline.__new__(Deadline)
        later._monotonic, later._wall = self._monotonic + seconds, self._wall + seconds
        return later

    def or_later(self, other: Deadline) -> Deadline:
        return other if other.remaining() > self.remaining() else self


class Lane:
    """Runs functions in order on a daemon thread, which exits when it is idle. They must not raise."""

    _IDLE_TIME = 1.0

    def __init__(self) -> None:
        self._work: queue.SimpleQueue[Callable[[], None]] = queue.SimpleQueue()
        self._mutex = threading.Lock()
        self._running = False

    def submit(self, function: Callable[[], None]) -> None:
        with self._mutex:
            if not self._running:
                threading.Thread(target=self._run, name="flomd-request", daemon=True).start()
                self._running = True
            self._work.put(function)

    def _run(self) -> None:
        while True:
            try:
                self._work.get(timeout=self._IDLE_TIME)()
            except queue.Empty:
                with self._mutex:
                    if self._work.empty():
                        self._running = False
                        return


def pauses(longest: float = 1.0) -> Iterator[float]:
    """Yield the pauses between attempts: exponential backoff with jitter."""
    pause = 0.05
    while True:
        yield random.uniform(pause / 2, pause)
        pause = min(2 * pause, longest)


def duration(seconds: float | None) -> str | None:
    """Format a time as the server expects it."""
    return None if seconds is None else f"{math.ceil(seconds * 1000)}ms"
