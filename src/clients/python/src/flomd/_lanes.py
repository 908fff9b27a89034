"""The threads that send the requests of asyncio tasks."""

from __future__ import annotations

import asyncio
import collections
import contextlib
import functools
import queue
import threading
from collections.abc import Callable
from typing import TypeVar

from ._support import monotonic

T = TypeVar("T")

IDLE_TIME = 1.0


class Lanes:
    """Runs the functions of one lane in order, and lets the lanes take turns on threads that exit when idle."""

    def __init__(self, max_threads: Callable[[], int]) -> None:
        self._max_threads = max_threads
        self._lanes: dict[str, collections.deque[Callable[[], None]]] = {}
        self._ready: queue.SimpleQueue[str] = queue.SimpleQueue()
        self._mutex = threading.Lock()
        self._threads: set[threading.Thread] = set()

    def call(self, lane: str, function: Callable[[float], T]) -> asyncio.Future[T]:
        """Call the function with the time at which it was queued. It runs even if the future is cancelled."""
        loop, since = asyncio.get_running_loop(), monotonic()
        future: asyncio.Future[T] = loop.create_future()

        def run() -> None:
            try:
                complete = functools.partial(future.set_result, function(since))
            except BaseException as error:
                complete = functools.partial(future.set_exception, error)
            with contextlib.suppress(RuntimeError):  # The loop may be closed.
                loop.call_soon_threadsafe(lambda: future.done() or complete())

        if not self._submit(lane, run):
            # No thread can be started. Blocking the loop is better than a lock that is never released.
            run()
        return future

    def _submit(self, lane: str, function: Callable[[], None]) -> bool:
        with self._mutex:
            if lane in self._lanes:
                self._lanes[lane].append(function)
                return True
            self._grow(len(self._lanes) + 1)
            if self._threads:
                self._lanes[lane] = collections.deque([function])
                self._ready.put(lane)
            return bool(self._threads)

    def _grow(self, wanted: int) -> None:
        with contextlib.suppress(RuntimeError):
            while len(self._threads) < min(wanted, self._max_threads()):
                thread = threading.Thread(target=self._run, name="flomd-request", daemon=True)
                thread.start()
                self._threads.add(thread)

    def _run(self) -> None:
        while True:
            lane = None
            with contextlib.suppress(queue.Empty):
                lane = self._ready.get(timeout=IDLE_TIME)
                self._lanes[lane].popleft()()
            with self._mutex:
                if lane is not None and self._lanes[lane]:
                    self._ready.put(lane)
                elif lane is not None:
                    del self._lanes[lane]
                if len(self._threads) > self._max_threads() or (lane is None and self._ready.empty()):
                    self._threads.discard(threading.current_thread())
                    return
                self._grow(len(self._lanes))
