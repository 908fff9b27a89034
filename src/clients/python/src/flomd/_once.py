"""The decorator for a job that runs once per period."""

from __future__ import annotations

import datetime
import functools
import math
import zoneinfo
from collections.abc import Callable, Coroutine
from typing import TYPE_CHECKING, Any, TypeVar, overload

from ._cron import is_expression, offsets_around
from ._decorators import is_async, require_eager
from ._http import Json
from ._job_call import JobCall
from ._job_messages import JobMessages
from ._lock import Lock
from ._period import EARLY_TIME
from ._service import Service
from ._support import duration, wall_clock

if TYPE_CHECKING:
    from typing_extensions import ParamSpec

    P = ParamSpec("P")

T = TypeVar("T")

MAX_RETRIES = 100


class OncePer:
    """A decorator, as returned by Client.once_per(). Threads, tasks and forked processes may share its functions."""

    def __init__(
        self,
        service: Callable[[], Service],
        lock: Lock,
        name: str,
        period: str | None,
        timezone: datetime.tzinfo | str | None,
        run_id: str | Callable[..., str] | None,
        retries: int,
        overdue_after: float | None,
        wait: float | None,
    ) -> None:
        if not (isinstance(period, str) or (period is None and run_id is not None)):
            raise TypeError(
                f"period must be a string such as '0 3 * * *' or 'day', or None with a run_id, not {period!r}"
            )
        if not (timezone is None or isinstance(timezone, (str, datetime.tzinfo))):
            raise TypeError(f"timezone must be a tzinfo or a name such as 'Europe/Rome', not {timezone!r}")
        if type(retries) is not int or not 0 <= retries <= MAX_RETRIES:
            raise ValueError(f"retries must be an integer from 0 to {MAX_RETRIES}, not {retries!r}")
        if not (overdue_after is None or (isinstance(overdue_after, (int, float)) and 0 < overdue_after < math.inf)):
            raise ValueError(f"overdue_after must be a positive number of seconds, not {overdue_after!r}")
        if not (wait is None or (isinstance(wait, (int, float)) and 0 <= wait < math.inf)):
            raise ValueError(f"wait must be a finite number of seconds that is not negative, not {wait!r}")
        self._wait = wait
        self._service = service
        self._lock = lock
        self._zone = zoneinfo.ZoneInfo(timezone) if isinstance(timezone, str) else timezone
        self._run_id = run_id if run_id is None or callable(run_id) else _require_id(run_id)
        self._job: Json = {
            "resource": name,
            "period": period,
            "retries": retries,
            "overdueAfter": duration(overdue_after),
        }

    @overload
    def __call__(self, function: Callable[P, Coroutine[Any, Any, T]]) -> Callable[P, Coroutine[Any, Any, T | None]]: ...

    @overload
    def __call__(self, function: Callable[P, T]) -> Callable[P, T | None]: ...

    def __call__(self, function: Callable[..., Any]) -> Callable[..., Any]:
        """Decorate a function or coroutine function. A call that is skipped returns None."""

        @functools.wraps(function)
        def once(*args: object, **kwargs: object) -> object:
            return self._call(args, kwargs).run(lambda: require_eager(function(*args, **kwargs)))

        @functools.wraps(function)
        async def once_async(*args: object, **kwargs: object) -> object:
            async def work() -> object:
                return require_eager(await function(*args, **kwargs))

            return await self._call(args, kwargs).run_async(work)

        return once_async if is_async(function) else once

    def _call(self, args: tuple[object, ...], kwargs: dict[str, object]) -> JobCall:
        run_id = _require_id(self._run_id(*args, **kwargs)) if callable(self._run_id) else self._run_id
        now = wall_clock()
        offsets = offsets_around(now, self._zone) if is_expression(self._job["period"]) else None
        parameters = {**self._job, "runId": run_id, "began": local_time(now, self._zone), "offsets": offsets}
        return JobCall(self._lock, self._wait, JobMessages(self._service(), parameters))


def local_time(now: float, zone: datetime.tzinfo | None) -> str:
    """Format a time with the offset of the moment for which it counts, which differs just before the clocks change."""
    offset = datetime.datetime.fromtimestamp(now + EARLY_TIME, datetime.timezone.utc).astimezone(zone).utcoffset()
    assert offset is not None
    return datetime.datetime.fromtimestamp(now, datetime.timezone(offset)).isoformat(timespec="milliseconds")


def _require_id(run_id: object) -> str:
    if not isinstance(run_id, str):
        raise TypeError(f"run_id must be a string or a function that returns one, not {run_id!r}")
    return run_id
