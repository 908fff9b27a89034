"""Sends the questions and reports of one call of a scheduled job, and repeats them while no server answers."""

from __future__ import annotations

import asyncio
import contextlib
import math
import secrets
import threading
import time
from collections.abc import Callable, Iterator

from ._errors import FlomdError, JobFailedError, RefusedError, UnavailableError
from ._http import Json
from ._lease import Lease, Report
from ._request import QUIET_TIME
from ._service import Service
from ._support import Deadline, duration, log, monotonic, pauses

# An exiting interpreter waits for a server only until a call is this many seconds old.
EXIT_SEARCH_TIME = 10.0


class JobMessages:
    """The messages bypass Lease.send(), because they renew nothing, and a report must arrive even after a loss.

    Attributes:
        lease: The lease that has got the job's lock. A question before that needs none.
        answer: The latest answer.
        period_left: Says for how many more seconds the call may wait in its period.
    """

    def __init__(self, service: Service, parameters: Json) -> None:
        self.service = service
        self.label = repr(parameters["resource"])
        self.lease: Lease | None = None
        self.answer: Json = {}
        self.parameters = {**parameters, "call": secrets.randbits(63)}
        self.period_left = service.time_in_period(self.parameters)
        self._began = self._search_began = monotonic()
        self._failed_round_time = 0.0

    def search_left(self) -> float:
        """Return how much longer the call may wait for a server before it has the lock, or during an exit."""
        # A round at silent servers takes seconds, and must not outlast the period either.
        last_round = monotonic() + self.period_left() - self._failed_round_time
        end = min(self._search_began + self.service.search_time, last_round)
        end = max(self._search_began + self.service.timeout, end)
        return (min(end, self._began + EXIT_SEARCH_TIME) if is_exiting() else end) - monotonic()

    def restart_search(self) -> None:
        self._search_began = monotonic()

    def state(self) -> str:
        """Return the state in the latest answer, unless it is an error."""
        answer = self.answer
        state, problem = str(answer.get("state")), {"reason": answer.get("state"), "detail": answer.get("detail")}
        if state == "failed":
            raise JobFailedError(f"{self.describe()}; another attempt needs more retries", problem)
        if state == "overrun":
            raise JobFailedError(f"{self.describe()}, so the run for {answer['run']} cannot start", problem)
        if state == "succeeded" and "warning" in answer:
            # The success may not have done this caller's work.
            raise JobFailedError(f"{self.describe()}; {answer['warning']}", problem)
        if state == "late":
            raise UnavailableError(self.describe(), problem)
        if state in ("running", "succeeded"):
            log.debug("%s", self.describe())
        elif state not in ("due", "started"):
            raise RefusedError(f"unexpected response: {answer!r}")
        if "warning" in answer:
            log.warning("%s; %s", self.describe(), answer["warning"])
        return state

    def send(self, step: str, status: int | None = None, is_patient: bool = True) -> None:
        attempt, backoff = self._attempts(step, status, is_patient), pauses()
        while not attempt(monotonic()):
            time.sleep(next(backoff))

    async def send_async(self, step: str, status: int | None = None, is_patient: bool = True) -> None:
        """Like send(). The lane is that of the lock, so the release cannot overtake the message of a cancelled task."""
        attempt = self._attempts(step, status, is_patient)
        for pause in pauses():
            if await self.service.later_lanes.call(self.label, attempt):
                return
            await asyncio.sleep(pause)

    @contextlib.contextmanager
    def ensuring(self, number: int, step: str, status: int | None = None) -> Iterator[None]:
        """Surround the sending of a report. If that is cut short, the lease delivers it before it releases this lock.

        A failure is only logged, because it would hide the work's result, and could cause a retry of finished work.
        """
        assert self.lease
        reports = self.lease.reports

        def is_final(error: Exception) -> bool:
            if isinstance(error, UnavailableError) or not isinstance(error, FlomdError):
                return False
            if step == "end":
                log.error("%s was not stored, so it may count as lost: %s", self._describe_outcome(), error)
            return True

        def send_later(since: float | None) -> None:
            try:
                self.send_once(step, status, since)
            except FlomdError as error:
                if not is_final(error):
                    raise UnavailableError(str(error)) from None

        reports[number] = Report(self.label, send_later)
        try:
            yield
        except Exception as error:
            if not self.service.transport.has_caused(error):
                raise
            if not is_final(error):
                if step == "end":
                    log.warning("%s is not stored yet: %s; retrying in the background", self._describe_outcome(), error)
                return
        reports.pop(number, None)

    def describe(self) -> str:
        holder = f" ({self.answer['holder']!r})" if "holder" in self.answer else ""
        return f"the job {self.label}: {self.answer['detail']}{holder}"

    def _describe_outcome(self) -> str:
        return f"the job {self.label}: the outcome of the run for {self.answer['run']}"

    def _retry_end(self, lease: Lease) -> Deadline:
        return Deadline(max(self.service.timeout, self.service.search_time, lease.validity.end.remaining()))

    def send_once(self, step: str, status: int | None, since: float | None) -> None:
        secret = self.lease.secret if self.lease else secrets.token_urlsafe(24)
        parameters = {**self.parameters, "elapsed": duration(monotonic() - self._began), "status": status}
        self.answer = self.service.transport.send("POST", f"/job/{step}", secret, parameters, since)

    def _attempts(self, step: str, status: int | None, is_patient: bool) -> Callable[[float], bool]:
        """Return a function that tries each server once, and returns whether one has answered."""
        service, lease, quiet_end = self.service, self.lease, Deadline(QUIET_TIME)
        end = lease and self._retry_end(lease)

        def attempt(since: float) -> bool:
            # An only attempt is made even if the message before it in the lane has just failed.
            since = since if is_patient else monotonic()
            try:
                self.send_once(step, status, since)
                return True
            except UnavailableError as error:
                self._failed_round_time = monotonic() - since
                left = end.remaining() if end and not is_exiting() else self.search_left()
                if not (is_patient and left > 0):
                    raise
                is_excused = any(own.validity.excuses_outage() for own in service.leases())
                if quiet_end.passed() and not is_excused and service.transport.outage.claim_warning():
                    log.warning(
                        "the job %s is waiting: %s; retrying for up to %d s more", self.label, error, math.ceil(left)
                    )
                return False

        return attempt


def is_exiting() -> bool:
    """An exiting interpreter waits for the threads of a scheduler, and has no public way to say that it is exiting."""
    return getattr(threading, "_SHUTTING_DOWN", False)
