"""The exceptions of the library."""

from __future__ import annotations

from typing import Any, NamedTuple


class Holder(NamedTuple):
    """A client whose lock blocks a request."""

    resource: str
    client: str
    reason: str | None


class FlomdError(Exception):
    """Base class of all errors of this library.

    Attributes:
        type: The server's problem type, such as ``"denied"``, if the server reported the error.
        reason: A word for programs, such as ``"timed-out"`` or ``"revoked"``, if there is one.
        detail: The server's explanation, if there is one.
        parameter: The HTTP parameter that the server rejected, if there is one.
    """

    def __init__(self, message: str, problem: dict[str, Any] | None = None) -> None:
        super().__init__(message)
        self._problem = problem or {}
        self.type: str | None = str(self._problem.get("type", "")).rpartition(":")[2] or None
        self.reason: str | None = self._problem.get("reason")
        self.detail: str | None = self._problem.get("detail")
        self.parameter: str | None = self._problem.get("parameter")


class LockBusyError(FlomdError):
    """The lock was not granted within the time limit, or the server removed the request from the queue."""

    @property
    def holder(self) -> Holder | None:
        """A client that holds the lock, or None if only earlier waiters blocked the request."""
        return holder_in(self._problem)


class DeadlockError(LockBusyError):
    """The request would wait forever, because of a lock that an enclosing block holds."""


class LockLostError(FlomdError):
    """The lock ended before it was released, so another client may have it."""


class JobFailedError(FlomdError):
    """The run of a scheduled job has failed and may not be repeated, or an earlier run has not ended."""


class RefusedError(FlomdError):
    """The request cannot succeed as it is: a parameter, the token, a certificate or the server's release is wrong."""


class UnavailableError(FlomdError):
    """No server answered in time."""


def error_of(problem: dict[str, Any]) -> FlomdError:
    """Convert a problem response (RFC 9457) to an exception."""
    detail = str(problem.get("detail") or problem)
    kind = FlomdError(detail, problem).type
    if kind == "busy" and problem.get("reason") == "deadlock":
        return DeadlockError(detail.partition("; retry with")[0], problem)
    if kind == "busy":
        holder = problem.get("holder")
        if holder and problem.get("reason") in ("busy", "timed-out"):
            purpose = f" for {holder['reason']!r}" if "reason" in holder else ""
            detail = f"{holder['resource']!r} is held by {holder['client']!r}{purpose}"
        return LockBusyError(detail, problem)
    if kind == "request-over" or problem.get("reason") == "retired":
        return LockLostError(detail, problem)
    if kind in ("lease-over", "no-such-lease"):
        return LockLostError("the server no longer has the lease", {**problem, "reason": "lease-over"})
    return RefusedError(detail, problem)


def holder_in(answer: dict[str, Any]) -> Holder | None:
    holder = answer.get("holder")
    return Holder(holder["resource"], holder["client"], holder.get("reason")) if holder else None
