"""The jobs that the current thread or task is running."""

from __future__ import annotations

import contextlib
import contextvars
from collections.abc import Iterator
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from ._held import HeldLock
    from ._service import Service

_job_locks: contextvars.ContextVar[tuple[HeldLock, ...]] = contextvars.ContextVar("flomd_job_locks", default=())


def job_lock() -> HeldLock:
    """Return the lock of the innermost function with once_per() that this thread or task is running.

    Raises:
        RuntimeError: No such function is running here.
    """
    if locks := _job_locks.get():
        return locks[0]
    raise RuntimeError("this thread or task is not running a job; call job_lock() inside the function with once_per()")


def ttl_of_running_job(service: Service) -> float | None:
    """A task that a job has started can outlive it, and then belongs to it no longer."""
    for held in _job_locks.get():
        if held._request.service is service and not held._released.locked():
            return held._request.ttl
    return None


@contextlib.contextmanager
def running(held: HeldLock) -> Iterator[None]:
    outer = _job_locks.set((held, *(lock for lock in _job_locks.get() if not lock._released.locked())))
    try:
        yield
    finally:
        _job_locks.reset(outer)
