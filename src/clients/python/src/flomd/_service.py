"""What the locks of one client share in one process."""

from __future__ import annotations

import contextlib
import getpass
import os
import socket
import sys
import threading

from ._errors import FlomdError, LockLostError
from ._http import MAX_DISTANT_CONNECTIONS, Transport
from ._keeper import Keeper
from ._lanes import Lanes
from ._lease import Claim, Lease
from ._period import time_in_period
from ._releaser import Releaser
from ._support import duration

DEFAULT_TTL = 30.0
# This lets a job survive a crash and prompt restart of the server.
DEFAULT_JOB_TTL = 120.0


class Service:
    """Owns the client's leases, and replaces each when it has ended or was given up. Thread-safe.

    Unless the application states a TTL, infrequent jobs have a second lease with a longer one.

    Attributes:
        entry_lanes: Send the first attempts of tasks. Each name has one lane, which keeps the order of calls.
        later_lanes: Send all other requests of tasks, so that holders do not queue behind new waiters.
        probe_lanes: Send the probes of tasks, which must not queue behind the attempts of waiters.
        time_in_period: The calendar of scheduled jobs.
    """

    def __init__(
        self,
        transport: Transport,
        ttl: float | None,
        timeout: float,
        search_time: float,
        name: str | None,
        attaches: bool,
    ) -> None:
        self.transport = transport
        self.timeout = timeout
        self.search_time = search_time
        self.time_in_period = time_in_period
        self.entry_lanes = Lanes(lambda: MAX_DISTANT_CONNECTIONS // 2 if transport.is_distant() else 2)
        self.later_lanes = Lanes(lambda: MAX_DISTANT_CONNECTIONS // 2 if transport.is_distant() else 3)
        self.probe_lanes = Lanes(lambda: 1)
        self.releaser = Releaser(transport)
        self._name = name
        self._attaches = attaches
        self._ttl, self._job_ttl = ttl or DEFAULT_TTL, ttl or DEFAULT_JOB_TTL
        self._leases: dict[float, Lease] = {}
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
                    self._open(self._ttl, None)
            if failure := outage.failure:
                raise outage.rejection(failure)

    def leases(self) -> list[Lease]:
        return list(self._leases.values())

    def ttl_for(self, claim: Claim, needs_long_lease: bool) -> float:
        """Choose the lease of a request. A caller that holds a lock stays on that lock's lease."""
        usual, other = (self._job_ttl, self._ttl) if needs_long_lease else (self._ttl, self._job_ttl)
        lease = self._leases.get(other) if other != usual else None
        return other if lease and lease.is_held_by_caller_of(claim) else usual

    def has_orphans(self) -> bool:
        return self.releaser.has_work() or any(lease.orphans for lease in self.leases())

    def count_abandoned(self) -> int:
        return sum(lease.abandoned for lease in self.leases())

    def deliver(self, since: float) -> None:
        """Send the releases that no server has confirmed."""
        for lease in self.leases():
            with contextlib.suppress(LockLostError):  # The lease has ended, and its locks with it.
                lease.deliver(since)
        self.releaser.deliver(since)

    def register(self, claim: Claim, ttl: float, since: float) -> bool:
        """Give the claim a number in a lease that is being renewed. Return whether that needed a new lease."""
        with self._opening:
            lease = before = self._leases.get(ttl)
            if lease is None or not lease.is_usable():
                lease = self._leases[ttl] = self._open(ttl, since)
                self.releaser.wake()
            if not lease.add(claim):
                Keeper(lease, self._attaches).start()
            return lease is not before

    def _open(self, ttl: float, since: float | None) -> Lease:
        lease = Lease(self.transport, ttl, self.releaser.add)
        lease.send("POST", "", {"ttl": duration(ttl), "name": self._name or _describe_process()}, since)
        return lease


def _describe_process() -> str:
    """Describe this process in the form that the console understands: ``user@host program[pid]``."""
    try:
        user = getpass.getuser()
    except (KeyError, OSError):
        user = "?"
    program = os.path.basename(sys.argv[0]) or "python"
    return f"{user:.20}@{socket.gethostname():.40} {program:.25}[{os.getpid()}]"
