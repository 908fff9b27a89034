"""A lock while it is held: renewal, loss and release."""

from __future__ import annotations

import os
import threading
import time
from collections.abc import Callable

from ._errors import FlomdError, LockLostError, UnavailableError
from ._lease import Grant, Request
from ._support import Deadline, log, pauses

# Timers stand still while the host sleeps, so the clocks are checked at least this often.
MAX_CHECK_INTERVAL = 1.0


class HeldLock:
    """A lock that this process holds. A background thread renews it until it is released. Thread-safe.

    Attributes:
        token: The fencing token, which is greater than those of all earlier holders.
        elements: The granted elements of a pool; empty for other locks.
        lost: An event that is set when the lock is lost.
    """

    def __init__(self, request: Request, grant: Grant, label: str, on_lost: Callable[[LockLostError], object]) -> None:
        self._request = request
        self._lease, answer, self._hold = grant
        self._number = self._lease.number
        self._label = label
        self._pid = os.getpid()
        self._loss: LockLostError | None = None
        self._last_failure: Exception | None = None
        self._unreleased = threading.Lock()
        self.token: int = int(answer["token"])
        self.elements: tuple[str, ...] = tuple(answer.get("elements") or answer.get("element", "").split())
        self.lost = threading.Event()
        if "warning" in answer:
            log.warning("%s: %s", label, answer["warning"])
        self.check()
        threading.Thread(target=self._watch, args=(on_lost,), name="flomd-watch", daemon=True).start()

    def __repr__(self) -> str:
        return f"<HeldLock {self._label} token={self.token} held={self.is_held()}>"

    def is_held(self) -> bool:
        """Return whether this process still holds the lock. Reads the clocks, and sends no request."""
        if os.getpid() != self._pid or self._request.over.is_set():
            return False
        if self._hold.passed():
            self._lose("expired", "its hold time has expired")
        elif self._lease.validity.passed():
            cause = self._last_failure or "the process may have been suspended"
            self._lose("not-renewed", f"its lease was not renewed in time ({cause})")
        return not self._request.over.is_set()

    def check(self) -> None:
        """Raise LockLostError unless this process still holds the lock."""
        if not self.is_held():
            raise self._loss or LockLostError(f"the lock {self._label} is not held by this process")

    def release(self) -> None:
        """Release the lock. Does nothing in a forked child, or when it is called again.

        Raises:
            LockLostError: The lock was lost before this call.
        """
        if os.getpid() != self._pid or not self._unreleased.acquire(blocking=False):
            return
        self.is_held()
        self._request.over.set()
        if self._loss:
            self._lease.end()
            raise self._loss
        give_up, backoff = Deadline(self._request.service.timeout), pauses()
        while True:
            try:
                answer = self._lease.send("DELETE", f"/locks/{self._number}")
                break
            except LockLostError as error:
                raise self._lost_error("lease-over", str(error), error.detail) from None
            except FlomdError as error:
                if give_up.passed() or not isinstance(error, UnavailableError):
                    log.warning(
                        "the lock %s could not be released, and will expire with its lease: %s", self._label, error
                    )
                    return
                time.sleep(next(backoff))
        if "lost" in answer:
            raise self._lost_error(answer["lost"], answer["lost"])
        self._request.service.idle_leases.put(self._lease)

    def _watch(self, on_lost: Callable[[LockLostError], object]) -> None:
        """Start renewals and report the loss. Never does I/O itself, so that no request can delay the report."""
        renewer: threading.Thread | None = None
        while self.is_held():
            if self._lease.renewal.passed() and not (renewer and renewer.is_alive()):
                renewer = threading.Thread(target=self._renew, name="flomd-renew", daemon=True)
                renewer.start()
            due = self._lease.renewal.remaining()
            if due <= 0:
                due = self._request.service.ttl / 20
            self._request.over.wait(
                min(due, self._lease.validity.remaining(), self._hold.remaining(), MAX_CHECK_INTERVAL)
            )
        if self._loss:
            log.warning("%s", self._loss)
            on_lost(self._loss)

    def _renew(self) -> None:
        try:
            answer = self._lease.send("PUT", "")
        except LockLostError as error:
            self._lose("lease-over", str(error), error.detail)
        except Exception as error:
            log.info("the lock %s was not renewed: %s", self._label, error)
            self._last_failure = error
        else:
            self._last_failure = None
            for lost in answer.get("lost", ()):
                if lost["number"] == self._number:
                    self._lose(lost["reason"], lost.get("detail", lost["reason"]), lost.get("detail"))

    def _lose(self, reason: str, explanation: str, detail: str | None = None) -> None:
        if not self._request.over.is_set():
            self._loss = self._lost_error(reason, explanation, detail)
            self._request.over.set()
            self.lost.set()

    def _lost_error(self, reason: str, explanation: str, detail: str | None = None) -> LockLostError:
        return LockLostError(f"the lock {self._label} was lost: {explanation}", {"reason": reason, "detail": detail})
