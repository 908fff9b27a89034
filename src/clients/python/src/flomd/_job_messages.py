"""Sends the questions and reports of one call of a scheduled job, and repeats them while no server answers."""

from __future__ import annotations

import asyncio
import math
import secrets
import threading
import time
from collections.abc import Callable

from ._errors import FlomdError, UnavailableError
from ._http import Json
from ._lease import Lease
from ._request import QUIET_TIME
from ._service import Service
from ._support import Deadline, duration, log, monotonic, pauses


class JobMessages:
    """The messages bypass Lease.send(), because they renew nothing, and a report must arrive even after a loss.

    Attributes:
        lease: The lease that has got the job's lock. A question before that needs none.
        answer: The latest answer.
    """

    def __init__(self, service: Service, parameters: Json) -> None:
        self.service = service
        self.label = repr(parameters["resource"])
        self.lease: Lease | None = None
        self.answer: Json = {}
        self._parameters = {**parameters, "call": secrets.randbits(63)}
        self._began = monotonic()

    def search_left(self) -> float:
        """Return how much longer the call may wait for a server before it has the lock."""
        # An exiting interpreter waits for the threads of a scheduler, and has no public way to say that it is exiting.
        search_time = 0 if getattr(threading, "_SHUTTING_DOWN", False) else self.service.search_time
        return self._began + max(self.service.timeout, search_time) - monotonic()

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

    def _attempts(self, step: str, status: int | None, is_patient: bool) -> Callable[[float], bool]:
        """Return a function that tries each server once, and returns whether one has answered."""
        service, lease, quiet_end = self.service, self.lease, Deadline(QUIET_TIME)
        secret = lease.secret if lease else secrets.token_urlsafe(24)
        end = lease and Deadline(max(service.timeout, service.search_time, lease.validity.end.remaining()))

        def attempt(since: float) -> bool:
            parameters = {**self._parameters, "elapsed": duration(monotonic() - self._began), "status": status}
            # An only attempt is made even if the message before it in the lane has just failed.
            since = since if is_patient else monotonic()
            try:
                self.answer = service.transport.send("POST", f"/job/{step}", secret, parameters, since)
                return True
            except FlomdError as error:
                # During an upgrade, a load balancer may pass a later message to a node of an earlier release.
                may_pass = isinstance(error, UnavailableError) or (self.answer and error.type == "no-such-route")
                left = end.remaining() if end else self.search_left()
                if not (is_patient and may_pass and left > 0):
                    raise
                is_promised = service.lease and service.lease.validity.is_promised()
                if quiet_end.passed() and not is_promised and service.transport.outage.claim_warning():
                    log.warning(
                        "the job %s is waiting: %s; retrying for up to %d s more", self.label, error, math.ceil(left)
                    )
                return False

        return attempt
