"""What the locks of one client share in one process."""

from __future__ import annotations

import contextlib
import getpass
import os
import socket
import sys
import threading

from ._errors import FlomdError
from ._http import MAX_DISTANT_CONNECTIONS, Transport
from ._keeper import Keeper
from ._lanes import Lanes
from ._lease import Claim, Lease
from ._releaser import Releaser
from ._support import duration

ATTEMPT_START_TIME = 5.0


class Service:
    """Owns the client's lease, and replaces it when it has ended or was given up. Thread-safe.

    Attributes:
        entry_lanes: Send the first attempts of tasks. Each name has one lane, which keeps the order of calls.
        later_lanes: Send all other requests of tasks, so that holders do not queue behind new waiters.
        probe_lanes: Send the probes of tasks, which must not queue behind the attempts of waiters.
        attempt_start_time: How long another caller of a scheduled job may take from its grant to its attempt.
    """

    def __init__(
        self, transport: Transport, ttl: float, timeout: float, search_time: float, name: str | None, attaches: bool
    ) -> None:
        self.transport = transport
        self.ttl = ttl
        self.timeout = timeout
        self.search_time = search_time
        self.attempt_start_time = ATTEMPT_START_TIME
        self.entry_lanes = Lanes(lambda: MAX_DISTANT_CONNECTIONS // 2 if transport.is_distant() else 2)
        self.later_lanes = Lanes(lambda: MAX_DISTANT_CONNECTIONS // 2 if transport.is_distant() else 3)
        self.probe_lanes = Lanes(lambda: 1)
        self.releaser = Releaser(transport)
        self._name = name
        self._attaches = attaches
        self.lease: Lease | None = None
        self._opening = threading.Lock()
        self._probing = threading.Lock()

    def probe(self, since: float) -> None:
        """Try each server once for a surplus call, and raise UnavailableError if the outage continues.

        Concurrent calls share one probe. It bypasses the lock and the permits for which the waiters compete. It opens
        a spare lease, which expires unused, because even a node without a quorum would answer a query.
        """
        outage = self.transport.outage
        with self._probing:
            if (failure := outage.failure) and failure.time < since:
                with contextlib.suppress(FlomdError):  # The transport records the outcome.
                    self._open(None)
            if failure := outage.failure:
                raise outage.rejection(failure)

    def register(self, claim: Claim, since: float) -> bool:
        """Give the claim a number in a lease that is being renewed. Return whether that needed a new lease."""
        with self._opening:
            lease = before = self.lease
            if lease is None or not lease.is_usable():
                lease = self.lease = self._open(since)
                self.releaser.wake()
            if not lease.add(claim):
                Keeper(lease, self._attaches).start()
            return lease is not before

    def _open(self, since: float | None) -> Lease:
        lease = Lease(self.transport, self.ttl, self.releaser.add)
        lease.send("POST", "", {"ttl": duration(self.ttl), "name": self._name or _describe_process()}, since)
        return lease


def _describe_process() -> str:
    """Describe this process in the form that the console understands: ``user@host program[pid]``."""
    try:
        user = getpass.getuser()
    except (KeyError, OSError):
        user = "?"
    program = os.path.basename(sys.argv[0]) or "python"
    return f"{user:.20}@{socket.gethostname():.40} {program:.25}[{os.getpid()}]"
