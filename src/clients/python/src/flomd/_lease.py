"""Leases, and the request that waits for a lock."""

from __future__ import annotations

import contextlib
import getpass
import math
import os
import secrets
import socket
import sys
import threading
from typing import NamedTuple

from ._errors import FlomdError, LockBusyError, LockLostError, RefusedError, UnavailableError
from ._http import Json, Transport
from ._support import Deadline, Pool, duration, log, pauses

# The client gives up its lock this part of the TTL before the server does.
SAFETY_MARGIN = 1 / 5
# Proxies close connections that are silent for long.
MAX_POLL = 20.0
# The first poll is short, so that its answer soon shows whether a server is reachable.
FIRST_POLL = 1.0
# The server limits the wait of a request, so an unlimited wait makes a new request after this time. If the server's
# limit is lower, the time is halved until the server accepts it.
MAX_WAIT = 24 * 3600.0


class Service(NamedTuple):
    """What the locks of one client share."""

    transport: Transport
    ttl: float
    timeout: float
    name: str | None
    idle_leases: Pool[Lease]


class Lease:
    """A lease on the server. It serves one lock at a time, and expires when it is no longer used."""

    def __init__(self, service: Service) -> None:
        self._service = service
        self._secret = secrets.token_urlsafe(24)
        self.number = 0
        self.max_wait = MAX_WAIT
        self.send("POST", "", {"ttl": duration(service.ttl), "name": service.name or _describe_process()})

    def send(self, method: str, path: str, parameters: Json | None = None, poll: float = 0) -> Json:
        """Send a request. Its success proves that the lease was renewed, at the earliest when it was sent."""
        validity = Deadline(self._service.ttl * (1 - SAFETY_MARGIN))
        renewal = Deadline(self._service.ttl / 3)
        answer = self._service.transport.send(method, path, self._secret, parameters or {}, poll)
        self.validity, self.renewal = validity, renewal
        return answer

    def end(self) -> None:
        """End the lease with its lock or waiting request. If that fails, the lease expires."""
        with contextlib.suppress(FlomdError):
            self._service.transport.send("DELETE", "", self._secret, {})


class Grant(NamedTuple):
    """A lock that the server has granted."""

    lease: Lease
    answer: Json
    hold: Deadline


class Request:
    """One acquisition of a lock. Another thread may withdraw it."""

    def __init__(self, service: Service, parameters: Json, wait: float, hold: float | None) -> None:
        self.service = service
        self.over = threading.Event()
        self._parameters = parameters
        self._wait = wait
        self._hold = math.inf if hold is None else hold
        self._wait_end = Deadline(wait)
        self._outage: Deadline | None = None
        self._lease: Lease | None = None
        self._has_reached_server = False
        self._next_poll = FIRST_POLL

    def run(self) -> Grant:
        """Wait for the lock. Repeats the request after failures, and replaces a lease that has ended."""
        backoff = pauses()
        while True:
            try:
                return self._poll()
            except LockBusyError as error:
                lease, self._lease = self._lease, None
                # If the request is being withdrawn, another thread may be about to end the lease.
                if lease and not self.over.is_set():
                    self.service.idle_leases.put(lease)
                if error.reason != "timed-out" or self._wait != math.inf:
                    raise
            except RefusedError as error:
                lease = self._lease
                if error.parameter != "wait" or self._wait != math.inf or not lease or lease.max_wait < 1:
                    raise
                lease.max_wait /= 2
            except (LockLostError, UnavailableError) as error:
                if self.over.is_set() or error.type == "request-over":
                    raise
                if isinstance(error, LockLostError):
                    self._lease = None
                self._endure(error)
                self.over.wait(next(backoff))

    def withdraw(self) -> None:
        """Leave the queue, or release the lock if it has just been granted."""
        self.over.set()
        if lease := self._lease:
            lease.end()

    def _poll(self) -> Grant:
        lease = self._lease = self._lease or self._next_lease()
        # The hold time begins at an unknown moment of a poll. A second request starts it again at a known one.
        must_repeat = self._hold < math.inf and self._wait > 0
        while not self.over.is_set():
            poll = min(self.service.ttl / 3, self._next_poll)
            # Retry without polling, so that a granted lock arrives even if the server has no capacity for polls.
            self._next_poll = 0
            wait = lease.max_wait if self._wait == math.inf else min(self._wait, max(self._wait_end.remaining(), 0.001))
            hold = Deadline(self._hold - min(self._hold, self.service.ttl) * SAFETY_MARGIN)
            parameters = {**self._parameters, "wait": duration(wait), "poll": duration(poll)}
            answer = lease.send("PUT", f"/locks/{lease.number}", parameters, min(poll, wait))
            self._has_reached_server = True
            self._outage = None
            if answer.get("state") == "held":
                # After a suspension or a slow failover, the answer may be too old to leave time for a renewal.
                if not must_repeat and lease.validity.remaining() > self.service.ttl / 3:
                    return Grant(lease, answer, hold)
                must_repeat = False
            elif answer.get("state") == "waiting":
                self._next_poll = MAX_POLL
            else:
                raise RefusedError(f"unexpected response: {answer!r}")
        raise RefusedError("the request was withdrawn")

    def _endure(self, failure: FlomdError) -> None:
        """Give up after failures for the whole timeout, unless the request has reached a server and may still wait."""
        self._outage = self._outage or Deadline(self.service.timeout)
        if self._outage.passed():
            if self._wait_end.passed() or not self._has_reached_server:
                raise UnavailableError(str(failure), failure._problem) from None
            log.warning("still waiting for %r: %s", self._parameters["resource"], failure)
            self._outage = None

    def _next_lease(self) -> Lease:
        lease = self.service.idle_leases.take()
        if lease is None or lease.validity.passed():
            lease = Lease(self.service)
            self._has_reached_server = True
        lease.number += 1
        return lease


def _describe_process() -> str:
    """Describe this process in the form that the console understands: ``user@host program[pid]``."""
    try:
        user = getpass.getuser()
    except (KeyError, OSError):
        user = "?"
    program = os.path.basename(sys.argv[0]) or "python"
    return f"{user:.20}@{socket.gethostname():.40} {program:.25}[{os.getpid()}]"
