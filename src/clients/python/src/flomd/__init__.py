"""Distributed locks with fencing tokens: the client of the flomd lock service."""

from ._client import Client
from ._errors import DeadlockError, FlomdError, Holder, LockBusyError, LockLostError, RefusedError, UnavailableError
from ._held import HeldLock
from ._lock import Lock, LockOptions

__all__ = [
    "Client",
    "DeadlockError",
    "FlomdError",
    "HeldLock",
    "Holder",
    "Lock",
    "LockBusyError",
    "LockLostError",
    "LockOptions",
    "RefusedError",
    "UnavailableError",
]
