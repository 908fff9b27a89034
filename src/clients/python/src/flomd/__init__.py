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
from ._job_call import job_lock
from ._lock import Lock, LockOptions
from ._once import OncePer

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
