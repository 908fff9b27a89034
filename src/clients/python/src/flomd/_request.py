"""One acquisition of a lock, for threads and for tasks."""

from __future__ import annotations

import asyncio
import math
from collections.abc import Callable
from typing import NamedTuple

from ._errors import FlomdError, LockBusyError, LockLostError, RefusedError, UnavailableError
from ._http import Json
from ._lease import NEVER, Claim, Lease
from ._outage import MAX_SHORT_WAIT
from ._running import ttl_of_running_job
from ._service import Service
from ._support import SAFETY_MARGIN, Deadline, Signal, duration, log, monotonic, pauses

# A waiter repeats its request after this time at the latest, because timers cannot be infinite.
MAX_PAUSE = 24 * 3600.0
MIN_PAUSE = 0.02
# How long a request fails before that is worth a warning.
QUIET_TIME = 2.0


class Terms(NamedTuple):
    """What a Lock asks for. ``resource`` and ``options`` are HTTP parameters."""

    label: str
    resource: Json
    options: Json
    wait: float
    hold: float
    on_lost: Callable[[LockLostError], object] | None


class Request(Claim):
    """Sends the request, and repeats it whenever it is woken. Only a response grants the lock, never an event."""

    def __init__(self, service: Service, terms: Terms, owner: str, needs_long_lease: bool = False) -> None:
        super().__init__(terms.label, owner, terms.on_lost)
        self.service = service
        self.terms = terms
        self.answer: Json = {}
        self.ttl = ttl_of_running_job(service) or service.ttl_for(self, needs_long_lease)
        self._wait_end = NEVER if terms.wait == math.inf else Deadline(terms.wait)
        self._search_end = Deadline(service.search_time)
        self._retry_end: Deadline | None = None
        self._quiet_end = NEVER
        self._outage = service.transport.outage
        self._has_warned = False
        self._backoff = pauses()
        self._has_reached_server = False
        self._is_withdrawn = False
        self._releases_orphans = False
        self._abandoned_before: int | None = None

    def run(self) -> Request:
        """Wait for the lock. After any exception, the caller must withdraw the request."""
        try:
            try:
                if self._enter():
                    self.service.probe(monotonic())
                return self._wait()
            finally:
                self._outage.leave(self)
        finally:
            # The exception of a signal handler may have interrupted the first call.
            self._outage.leave(self)

    async def run_async(self) -> Request:
        try:
            try:
                if self._enter():
                    await self.service.probe_lanes.call("", self.service.probe)
                return await self._wait_async()
            finally:
                self._outage.leave(self)
        finally:
            # The exception of a signal handler may have interrupted the first call.
            self._outage.leave(self)

    def _enter(self) -> bool:
        """Count this call with the time for which it would search for a server. Return whether it is surplus."""
        return self._outage.enter(self, max(self.service.timeout, min(self.terms.wait, self.service.search_time)))

    def _note_answer(self) -> None:
        """From now on, the request outlasts an outage for its whole wait time, so it may no longer be short."""
        self._has_reached_server = True
        if self.terms.wait > MAX_SHORT_WAIT:
            self._outage.leave(self)

    def _wait(self) -> Request:
        # A SimpleQueue would not do: in Python 3.9, get(timeout=0) sometimes blocks forever.
        woken = Signal()
        self.wake = woken.set
        while (pause := self._attempt(monotonic())) is not None:
            woken.take(pause)
        return self

    async def _wait_async(self) -> Request:
        loop, woken = asyncio.get_running_loop(), asyncio.Event()
        self.wake = lambda: loop.call_soon_threadsafe(woken.set)
        lanes = self.service.entry_lanes
        try:
            while (pause := await lanes.call(self.label, self._attempt)) is not None:
                timer = loop.call_later(pause, woken.set)
                try:
                    await woken.wait()
                finally:
                    timer.cancel()
                woken.clear()
                lanes = self.service.later_lanes
        except GeneratorExit:
            self._is_withdrawn = True
            self.abandon()
            raise
        except BaseException:
            # An attempt that is under way sees the flag after it has registered, and cleans up by itself.
            self._is_withdrawn = True
            if self.lease:
                await self.call_later(self.withdraw)
            raise
        return self

    def call_later(self, function: Callable[[float], None]) -> asyncio.Future[None]:
        return self.service.later_lanes.call(self.label, function)

    def send_with_hold(self, hold: float, send: Callable[[Json], Json]) -> tuple[Json, Deadline]:
        """Ask for a hold time and a safety margin. Return the answer, and when the holder must have been told."""
        margin = min(hold, self.ttl) * SAFETY_MARGIN
        try:
            deadline = Deadline(hold)
            return send({"hold": duration(hold + margin)}), deadline
        except RefusedError as error:
            if error.parameter != "hold":
                raise
        # The server's limit leaves no room for the margin, so it comes out of the hold time.
        deadline = Deadline(hold - margin)
        return send({"hold": duration(hold)}), deadline

    def abandon(self) -> None:
        """Leave the release to a background thread."""
        if lease := self.lease:
            lease.abandon(self.number)
            self.lease = None

    def _unregister(self) -> None:
        if lease := self.lease:
            lease.remove(self.number)
            self.lease = None

    def withdraw(self, since: float) -> None:
        """Leave the queue, or release the lock if it has just been granted."""
        if lease := self.lease:
            self.abandon()
            if lease.awaits_restart():
                return
            try:
                lease.send("DELETE", f"/locks/{self.number}", None, since)
                lease.orphans.discard(self.number)
            except Exception as error:
                if not lease.transport.has_caused(error):
                    raise

    def _attempt(self, since: float) -> float | None:
        """Return None if the lock is held, or else the longest pause before the next attempt."""
        if self._is_withdrawn:
            return None
        try:
            if not self.lease and self.service.register(self, self.ttl, since):
                self._note_answer()
            lease = self.lease
            if self._is_withdrawn or not lease:
                self.abandon()
                return None
            return self._ask(lease, since)
        except LockBusyError as error:
            self._unregister()
            if error.reason == "busy" and self._has_met_orphans() and not self._releases_orphans:
                # The holder may be a lock that this process has already released.
                self._releases_orphans = True
            else:
                raise
        except LockLostError as error:
            if error.reason not in ("lease-over", "released", "forgotten", "retired"):
                raise
            self._unregister()
            return self._endure(error, since)
        except UnavailableError as error:
            return self._endure(error, since)
        return 0

    def _ask(self, lease: Lease, since: float) -> float | None:
        if self._releases_orphans:
            self.service.deliver(since)
        abandoned = self.service.count_abandoned()
        self._abandoned_before = None if self.service.has_orphans() else abandoned
        terms, notices = self.terms, lease.notices
        wait = min(terms.wait, max(self._wait_end.remaining(), 0.001))
        limit = "forever" if wait == math.inf else duration(wait)
        parameters = {**terms.resource, **terms.options, "wait": limit, "owner": self.owner, "poll": "0ms"}

        def send(hold: Json) -> Json:
            return lease.send("PUT", f"/locks/{self.number}", {**parameters, **hold}, since)

        # Each repetition restarts the hold time, so it counts from this moment.
        answer, self.hold = (send({}), NEVER) if terms.hold == math.inf else self.send_with_hold(terms.hold, send)
        self.answer = answer
        self._note_answer()
        self._retry_end, self._has_warned = None, False
        if answer.get("state") == "held":
            return None if lease.grant(self, notices) else 0
        if answer.get("state") != "waiting":
            raise RefusedError(f"unexpected response: {answer!r}")
        return max(min(self._wait_end.remaining(), MAX_PAUSE), MIN_PAUSE)

    def _has_met_orphans(self) -> bool:
        """Return whether a release was outstanding at any time during the last attempt."""
        for lease in self.service.leases():
            lease.abandon_interrupted()
        return self._abandoned_before != self.service.count_abandoned()

    def _patience(self) -> float:
        """Return how much longer the request may wait for a server."""
        search_end = NEVER if self._has_reached_server else self._search_end
        return min(self._wait_end.remaining(), search_end.remaining())

    def _endure(self, failure: FlomdError, since: float) -> float:
        """Give up after failures for the whole timeout, unless the request may still wait."""
        if not self._retry_end:
            began = Deadline(since - monotonic())
            self._retry_end = began.plus(self.service.timeout)
            # A server that states a problem may be draining, and about to promise its restart.
            self._quiet_end = began.plus(self.service.timeout if failure.type else QUIET_TIME)
        remaining = max(self._retry_end.remaining(), self._patience())
        if remaining <= 0:
            self.abandon()
            raise UnavailableError(f"{failure}{self._outage.advice(self)}", failure._problem) from None
        if isinstance(failure, UnavailableError) and self._quiet_end.passed():
            self._warn(failure, remaining)
        return next(self._backoff)

    def _warn(self, failure: FlomdError, remaining: float) -> None:
        if self._has_warned or (self.lease and self.lease.validity.excuses_outage()):
            return
        self._has_warned = self._outage.failure is not None
        if self._outage.claim_warning():
            limit = "without a time limit" if remaining == math.inf else f"for up to {math.ceil(remaining)} s more"
            log.warning("still waiting for %s: %s; retrying %s", self.label, failure, limit)
