"""The records of a FakeClient's scheduled jobs."""

from __future__ import annotations

import math
import os
import re
from collections.abc import Callable
from dataclasses import dataclass

from ._cron import usual_spelling
from ._errors import FlomdError, error_of
from ._http import Json
from ._period import parse_period

MAX_OVERDUE_MS = 1000 * 86_400_000
PERIODS = (
    "a cron expression with five fields,"
    " or minute, hour, day, week, month, or a time that divides an hour or a day, such as 15m or 6h;"
    " a beginning may follow, as in hour@:30, day@23:00, week@sun,23:00 or month@15 (up to 28)"
)


@dataclass
class _Attempt:
    run: str
    call: int
    is_held: Callable[[], bool]
    reported: str | None = None

    @property
    def outcome(self) -> str:
        return self.reported or ("running" if self.is_held() else "lost")


class MemoryJobs:
    """Has no calendar: a period lasts until the test ends it. Not thread-safe."""

    def __init__(self) -> None:
        self.period = 1
        self._attempts: dict[str, list[_Attempt]] = {}
        self._period_of_call: dict[int, int] = {}
        self._test = _current_test()

    def reset(self) -> None:
        """Forget all attempts that have ended."""
        for attempts in self._attempts.values():
            attempts[:] = [attempt for attempt in attempts if attempt.outcome == "running"]

    def time_in_period(self, job: Json) -> Callable[[], float]:
        period = self._period_of_call[job["call"]] = self.period
        return lambda: math.inf if job["period"] is None or period == self.period else 0

    def outcomes(self, name: str) -> list[str]:
        return [attempt.outcome for attempt in self._attempts_of(name)]

    def answer(self, step: str, name: str, given: Json, is_held: Callable[[], bool]) -> Json:
        run, attempts = self._run_of(given), self._attempts_of(name)
        if step in ("end", "cancel"):
            own = next((attempt for attempt in attempts if attempt.call == given["call"]), None)
            if not own:
                raise error_of({"type": "job-refused", "detail": "there is no record of the start of this run"})
            own.reported, state = "failed" if given["status"] else "succeeded", "recorded"
            if step == "cancel":
                attempts.remove(own)
        else:
            state = _decide(attempts, run, given["retries"])
        if step == "begin" and state == "due" and is_held():
            attempts.append(_Attempt(run, given["call"], is_held))
            state = "started"
        return {"state": state, "run": run, "detail": f"the run for {run} has the state {state}"}

    def _attempts_of(self, name: str) -> list[_Attempt]:
        if self._test != (test := _current_test()):
            self._test = test
            self.reset()
        return self._attempts.setdefault(name, [])

    def _run_of(self, given: Json) -> str:
        period, run_id, overdue = parse_period(given["period"] or ""), given["runId"], given["overdueAfter"]
        schedule = f"{period.minutes} min" if period else usual_spelling(given["period"] or "")
        if given["period"] is not None and not schedule:
            raise invalid("period", given["period"], PERIODS)
        if run_id is not None and not re.fullmatch("[A-Za-z0-9._:/+=@-]{1,100}", run_id):
            raise invalid("runId", run_id, "1 to 100 ASCII letters, digits and the characters ._:/+=@-")
        if overdue and int(overdue.removesuffix("ms")) > MAX_OVERDUE_MS:
            raise invalid("overdueAfter", overdue, "1ms to 1000d")
        return run_id or f"period {self._period_of_call[given['call']]} of {schedule}"


def invalid(parameter: str, value: str, allowed: str) -> FlomdError:
    detail = f"{parameter} = {value} is invalid; expected {allowed}"
    return error_of({"type": "bad-parameter", "parameter": parameter, "detail": detail})


def _current_test() -> str:
    """Return the test that pytest is running, without its phase."""
    return os.environ.get("PYTEST_CURRENT_TEST", "").rpartition(" ")[0]


def _decide(attempts: list[_Attempt], run: str, retries: int) -> str:
    outcomes = [attempt.outcome for attempt in attempts if attempt.run == run]
    if outcomes and outcomes[-1] in ("succeeded", "running"):
        return outcomes[-1]
    if len(outcomes) > retries:
        return "failed"
    return "overrun" if attempts and attempts[-1].outcome == "running" else "due"
