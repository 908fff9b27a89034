"""Distributed locks with fencing tokens: the client of the flomd lock service."""

from ._client import Client
from ._errors import (
    DeadlockError,
    FlomdError,
    Holder,
    JobFailedError,
    LockBusyError,
    LockLostError,
    RefusedError,
    UnavailableError,
)
from ._held import HeldLock
from ._lock import Lock, LockOptions
from ._once import OncePer
from ._running import job_lock

__all__ = [
    "Client",
    "DeadlockError",
    "FlomdError",
    "HeldLock",
    "Holder",
    "JobFailedError",
    "Lock",
    "LockBusyError",
    "LockLostError",
    "LockOptions",
    "OncePer",
    "RefusedError",
    "UnavailableError",
    "job_lock",
]
