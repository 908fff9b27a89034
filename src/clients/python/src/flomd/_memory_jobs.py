"""The records of a FakeClient's scheduled jobs."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ._errors import error_of
from ._http import Json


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

    def outcomes(self, name: str) -> list[str]:
        return [attempt.outcome for attempt in self._attempts.get(name, [])]

    def answer(self, step: str, name: str, given: Json, is_held: Callable[[], bool]) -> Json:
        attempts = self._attempts.setdefault(name, [])
        run = given["runId"] or f"{given['period']} {self.period}"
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


def _decide(attempts: list[_Attempt], run: str, retries: int) -> str:
    outcomes = [attempt.outcome for attempt in attempts if attempt.run == run]
    if outcomes and outcomes[-1] in ("succeeded", "running"):
        return outcomes[-1]
    if len(outcomes) > retries:
        return "failed"
    return "overrun" if attempts and attempts[-1].outcome == "running" else "due"
