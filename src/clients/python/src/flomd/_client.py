"""The entry point of the library."""

from __future__ import annotations

import datetime
import math
import os
from collections.abc import Callable, Sequence
from typing import TYPE_CHECKING

from ._errors import LockLostError
from ._http import MAX_STOP_TIME
from ._lock import Lock, LockOptions
from ._once import OncePer
from ._outage import require_limit
from ._service import Service
from ._settings import Services, Settings

if TYPE_CHECKING:
    from typing_extensions import Unpack

DEFAULT_URL = "http://127.0.0.1:8080"
DEFAULT_TIMEOUT = 10.0
DEFAULT_STOP_TIME = 5.0
# How long a new request that may wait searches for a server. This outlasts the grace time of a restart.
DEFAULT_SEARCH_TIME = 360.0


class Client:
    """A client of a flomd server or cluster. It is thread-safe, survives fork and pickling, and needs no closing.

    Args:
        url: One URL, or several as a list or separated by commas. Defaults to ``$FLOM_URL``, then to this host.
        token: The bearer token, or a function that returns the current one. Defaults to ``$FLOM_TOKEN``.
        ca_file: A PEM file with the certificate authorities to trust. Defaults to ``$FLOM_CA_FILE``.
        ttl: Seconds after which the server frees the locks of a client that has fallen silent. By default that is
            30 seconds. A scheduled job and the locks that it takes have 2 minutes, unless its period is shorter than
            5 minutes.
        timeout: Seconds for which a request is repeated if no server answers. By default that is 10 seconds, and a
            request that may wait for its lock also waits for a server, for at most 6 minutes.
        name: How others see this client. Defaults to ``user@host program[pid]``.
        stop_time: Seconds that the work needs to stop after an operator has revoked or taken over its lock. The next
            holder waits for the release, but at most for this time and a margin of 2 seconds. With 0, it starts
            at once.
        crash_detection: Whether the server frees the locks a second after this process has ended, instead of when the
            lease expires. Turn it on only if no child process or database statement can outlive the process, and no
            proxy preserves the client's address and port.
        max_outage_waiters: How many calls in this process may wait for a server once an outage is older than their
            wait time. Further calls raise UnavailableError. Calls that search for more than 30 seconds are exempt.
            By default, the limit is 3 in the threads of a WSGI server. Other calls then have none, because a queue
            consumer would fail one message after another.
    """

    def __init__(
        self,
        url: str | Sequence[str] | None = None,
        *,
        token: str | Callable[[], str] | None = None,
        ca_file: str | os.PathLike[str] | None = None,
        ttl: float | None = None,
        timeout: float | None = None,
        name: str | None = None,
        stop_time: float = DEFAULT_STOP_TIME,
        crash_detection: bool = False,
        max_outage_waiters: int | None = None,
    ) -> None:
        require_limit(max_outage_waiters)
        search_time = DEFAULT_SEARCH_TIME if timeout is None else 0
        timeout = DEFAULT_TIMEOUT if timeout is None else timeout
        if not ((ttl is None or 0 < ttl < math.inf) and timeout > 0):
            raise ValueError(f"ttl and timeout must be positive numbers of seconds, not {ttl!r} and {timeout!r}")
        if not 0 <= stop_time <= MAX_STOP_TIME:
            raise ValueError(f"stop_time must be between 0 and {MAX_STOP_TIME} seconds, not {stop_time!r}")
        if url is None:
            url = os.environ.get("FLOM_URL") or DEFAULT_URL
        urls = url.split(",") if isinstance(url, str) else list(url)
        ca_file = ca_file or os.environ.get("FLOM_CA_FILE")
        token = os.environ.get("FLOM_TOKEN") if token is None else token
        settings = Settings(
            urls, ca_file, token, ttl, timeout, search_time, name, stop_time, crash_detection, max_outage_waiters
        )
        self._service: Callable[[], Service] = Services(settings)

    def lock(self, name: str, *more: str, shared: bool = False, **options: Unpack[LockOptions]) -> Lock:
        """Return the lock with this name, which may be any text. Several names are acquired together or not at all.

        Shared holders run at the same time, and exclude only those that are not shared.
        """
        names = _texts(name, *more)
        return Lock(
            self._service, names, {"kind": "lock", "resource": names, "mode": "PR" if shared else "EX"}, options
        )

    def semaphore(self, name: str, permits: int, *, quantity: int = 1, **options: Unpack[LockOptions]) -> Lock:
        """Return a lock on ``quantity`` permits of a semaphore. All its clients must name the same ``permits``."""
        parameters = {"kind": "semaphore", "resource": f"{name}[{permits}]", "quantity": quantity}
        return Lock(self._service, _texts(name), parameters, options)

    def pool(
        self, elements: Sequence[str], *, quantity: int = 1, element: str | None = None, **options: Unpack[LockOptions]
    ) -> Lock:
        """Return a lock on any ``quantity`` free elements of a pool, or on the given ``element``.

        Elements consist of letters and digits. All clients of a pool must list the same ones in the same order.
        """
        if not isinstance(elements, Sequence) or isinstance(elements, str) or not "".join(elements).isalnum():
            raise ValueError(
                f"elements must be a list of alphanumeric words, not {elements!r}; "
                "use names such as 'gpu0', and map them to your own"
            )
        parameters = {"kind": "set", "resource": ".".join(elements), "quantity": quantity, "element": element}
        return Lock(self._service, elements, parameters, options)

    def once_per(
        self,
        name: str,
        period: str | None = None,
        *,
        timezone: datetime.tzinfo | str | None = None,
        run_id: str | Callable[..., str] | None = None,
        retries: int = 0,
        overdue_after: float | None = None,
        wait: float | None = None,
        hold: float | None = None,
        reason: str | None = None,
        on_lost: Callable[[LockLostError], object] | None = None,
    ) -> OncePer:
        """Return a decorator for a job that runs once in each period, however many processes call it.

        A call returns None if the run has succeeded or is under way. With a run ID, with ``wait``, or with an
        expression and retries, it awaits the outcome of a run that is under way instead. An exception or a
        cancellation is a failure, after which calls raise JobFailedError. ``hold``, ``reason`` and ``on_lost`` are
        those of LockOptions. Needs flomd 1.3.0.

        Args:
            name: The name of the job and of its lock.
            period: A cron expression such as ``"0 3 * * mon-fri"``, or a period such as ``"day"`` or ``"15m"``. The
                server checks it at each call.
            timezone: The zone of the scheduler. Defaults to that of this process.
            run_id: Identifies the run instead of the period. A function receives the arguments of each call.
            retries: How many failed or lost attempts at the run may precede that of a call.
            overdue_after: Seconds from a success until the job is overdue. By default, the period decides.
            wait: Seconds for which a due run waits for its lock before it raises LockBusyError. Defaults to 60. If it
                is given, a call also waits for a run that is under way, and acts on its outcome.
        """
        # A call ends its wait by itself, because time in which no server answers does not count.
        lock = self.lock(name, wait=0 if wait == 0 else None, hold=hold, reason=reason, on_lost=on_lost)
        return OncePer(self._service, lock, name, period, timezone, run_id, retries, overdue_after, wait)


def _texts(*names: str) -> Sequence[str]:
    if not all(isinstance(name, str) for name in names):
        raise TypeError(f"names must be strings, and options must be keyword arguments; got {names!r}")
    return list(names)
