"""A client for the tests of applications, which needs no server."""

from __future__ import annotations

from ._client import DEFAULT_TIMEOUT, Client
from ._memory import Key, MemoryTransport
from ._outage import require_limit
from ._service import Service

__all__ = ["FakeClient"]


class FakeClient(Client):
    """The real client with a lock table of its own in this process. Thread-safe.

    A request for a semaphore or a pool, or with ``keep`` or ``priority``, raises NotImplementedError.
    """

    def __init__(self, *, name: str | None = None, max_outage_waiters: int | None = None) -> None:
        require_limit(max_outage_waiters)
        self._table = MemoryTransport(self._wake)
        service = Service(self._table, None, DEFAULT_TIMEOUT, 0, name, False)
        service.time_in_period = self._table.jobs.time_in_period
        self._service = lambda: service

    def make_busy(self, name: str, *, client: str = "another client", reason: str | None = None) -> None:
        """Let another client hold this lock until make_free(). Raises LockBusyError if it is held."""
        self._table.occupy(name, client, reason)

    def make_free(self, name: str) -> None:
        """Release the lock that make_busy() has taken."""
        self._table.vacate(name)

    def revoke(self, name: str) -> None:
        """Make the holders of this lock lose it, as an operator can. They know of it when this returns."""
        for secret, number in self._table.revoke(name):
            for lease in self._service().leases():
                if lease.secret == secret:
                    lease.lose(number, "revoked", "the test has revoked it")

    def next_period(self) -> None:
        """Begin a new period for all scheduled jobs. Nothing else does, because this client has no calendar."""
        self._table.next_period()

    def reset(self) -> None:
        """Forget the ended attempts of all scheduled jobs. Under pytest, that happens before each test by itself."""
        self._table.reset()

    def outcomes(self, name: str) -> list[str]:
        """Return "running", "succeeded", "failed" or "lost" for each attempt of a scheduled job, oldest first."""
        return self._table.outcomes(name)

    def _wake(self, key: Key) -> None:
        for lease in self._service().leases():
            if lease.secret == key[0]:
                lease.wake(key[1])
