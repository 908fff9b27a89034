"""Delivers the releases of leases that are no longer renewed."""

from __future__ import annotations

import contextlib
import sys
import threading

from ._errors import LockLostError, RefusedError
from ._http import Transport
from ._lease import Lease
from ._support import Signal, log

RETRY_INTERVAL = 1.0
# Beyond this number, the oldest lease is left to expire.
MAX_LEASES = 16


class Releaser:
    """Tries until a server answers, because no lease expires while its server is stopped. Thread-safe."""

    def __init__(self, transport: Transport) -> None:
        self._transport = transport
        self._leases: list[Lease] = []
        self._thread: threading.Thread | None = None
        self._woken = Signal()
        # Reentrant, because a signal handler or a finalizer may release a lock.
        self._mutex = threading.RLock()

    def add(self, lease: Lease) -> None:
        with self._mutex:
            if lease not in self._leases:
                self._leases = [*self._leases, lease][-MAX_LEASES:]
            self._start()

    def has_work(self) -> bool:
        return bool(self._leases)

    def wake(self) -> None:
        """Skip the pause, because a server has answered."""
        if self._leases:
            self._woken.set()
            self._start()

    def deliver(self, since: float | None = None) -> None:
        """Try each lease once, and raise UnavailableError as soon as no server answers."""
        for lease in self._leases:
            with contextlib.suppress(LockLostError, RefusedError):  # These concern only one lease.
                lease.deliver(since)

    def _start(self) -> None:
        # If no thread can be started, the next release or lease tries again.
        with self._mutex, contextlib.suppress(RuntimeError):
            # Before Python 3.12, starting a thread hangs while the interpreter shuts down.
            if not (self._thread and self._thread.is_alive()) and not sys.is_finalizing():
                self._thread = threading.Thread(target=self._run, name="flomd-release", daemon=True)
                self._thread.start()

    def _run(self) -> None:
        while not self._transport.is_inherited():
            try:
                self.deliver()
            except Exception as error:
                log.debug("a release was not delivered: %s", error)
            with self._mutex:
                self._leases = [lease for lease in self._leases if lease.needs_releaser()]
                if not self._leases:
                    self._thread = None
                    return
            self._woken.take(RETRY_INTERVAL)
