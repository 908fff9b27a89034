"""The limit on calls that wait for a server during an outage, which keeps an application's threads free."""

from __future__ import annotations

import math
import sys
import threading
from typing import Any, NamedTuple

from ._errors import UnavailableError
from ._support import Deadline, monotonic

# A call is short if it searches for a server for at most this time.
MAX_SHORT_WAIT = 30.0
# The limit for the threads of a WSGI server, unless the application states one for all threads.
WEB_WAITERS = 3
JUST_FAILED_TIME = 1.0
# An outage is forgotten after this time without a failure, because the server may have been back in between.
MEMORY_TIME = 35.0


class Failure(NamedTuple):
    """The latest round in which all addresses failed."""

    outage_began: float
    time: float
    forgotten: Deadline
    message: str
    problem: dict[str, Any]


class Outage:
    """Tracks the outage and the short calls of one client in one process. Thread-safe, and never waits for I/O."""

    def __init__(self, max_waiters: int | None = None) -> None:
        self.failure: Failure | None = None
        self._is_stated = max_waiters is not None
        self._max_waiters = WEB_WAITERS if max_waiters is None else max_waiters
        self._calls: set[object] = set()
        self._answered = -math.inf
        self._is_retrying = self._has_warned = False
        # Reentrant, because a signal handler may take or release a lock.
        self._mutex = threading.RLock()

    def end(self) -> None:
        with self._mutex:
            self.failure, self._has_warned, self._answered = None, False, monotonic()

    def record(self, began: float, message: str, problem: dict[str, Any]) -> None:
        """Record a failed round, unless a server has answered another request since the round began."""
        with self._mutex:
            if began < self._answered:
                return
            if (last := self.failure) and not last.forgotten.passed():
                began = last.outage_began
            else:
                self._has_warned = False
            self.failure = Failure(began, monotonic(), Deadline(MEMORY_TIME), message, problem)
            self._is_retrying = True

    def enter(self, call: object, wait: float) -> bool:
        """Count a short call until leave(). Return whether it is surplus, and so gets only one round of attempts.

        Raises:
            UnavailableError: The call is surplus, and an attempt has just failed.
        """
        if wait > MAX_SHORT_WAIT:
            return False
        with self._mutex:
            is_surplus = False
            if (last := self.failure) and not last.forgotten.passed():
                now = monotonic()
                # An attempt at a silent host takes seconds, so a failure stays valid while calls retry without a break.
                if not self._calls and now - last.time > JUST_FAILED_TIME:
                    self._is_retrying = False
                is_full = now - last.outage_began > wait and len(self._calls) >= self._max_waiters
                is_surplus = is_full and self._limits_caller()
                if is_surplus and self._is_retrying:
                    raise self.rejection(last)
            self._calls.add(call)
            return is_surplus

    def leave(self, call: object) -> None:
        self._calls.discard(call)

    def _limits_caller(self) -> bool:
        """Other threads are exempt by default, because a queue consumer would fail one message after another."""
        return self._is_stated or _serves_web_request()

    def advice(self, call: object) -> str:
        """Return what to add to the error of a call that has waited in vain, if no limit has kept such calls few."""
        waiting = len(self._calls)
        if call not in self._calls or waiting <= WEB_WAITERS or self._limits_caller():
            return ""
        return f"; {waiting} calls were waiting, and a web application should limit them with max_outage_waiters"

    def rejection(self, failure: Failure) -> UnavailableError:
        return UnavailableError(
            f"{failure.message}; no server has been available for {monotonic() - failure.outage_began:.0f} s, "
            f"and the limit of waiting calls is reached (max_outage_waiters is {self._max_waiters})",
            failure.problem,
        )

    def claim_warning(self) -> bool:
        """Return true once per outage, but not for an attempt that times out after the outage has ended."""
        with self._mutex:
            if not self.failure:
                return False
            has_warned, self._has_warned = self._has_warned, True
            return not has_warned


def _serves_web_request() -> bool:
    """Whether a WSGI server or application is among the callers. PEP 3333 names their variable and its key."""
    frame = sys._getframe()
    while frame.f_back:
        frame = frame.f_back
        if "environ" in frame.f_code.co_varnames:
            environ = frame.f_locals.get("environ")
            if isinstance(environ, dict) and "wsgi.version" in environ:
                return True
    return False


def require_limit(max_waiters: int | None) -> None:
    if max_waiters is not None and (type(max_waiters) is not int or max_waiters < 0):
        raise ValueError(f"max_outage_waiters must be an integer of at least 0, not {max_waiters!r}")
