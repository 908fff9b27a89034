"""Performs the steps of a row of job_situations.py, against a server or against a FakeClient."""

from __future__ import annotations

import itertools
import secrets
import time
from datetime import datetime, timedelta, timezone

from job_callers import Call, Flom, Library
from job_situations import HOLD, LONG, Situation
from service import Json, Rival, Service, eventually

# An earlier period has ended this long ago at most, which is within the allowed difference between two clocks.
EARLIER = timedelta(minutes=7)
# Nothing shows that a call of a FakeClient is queued, except that it does not end in this time.
QUEUE_TIME = 2
DEFAULT_WAIT = 60


def day_that_has_just_begun() -> str:
    return f"day@{datetime.now(timezone.utc) - timedelta(minutes=1):%H:%M}"


class Play:
    """The other callers use the HTTP API without a library."""

    def __init__(self, service: Service, client: Flom | Library, name: str, row: Situation) -> None:
        self._service = service
        self._client = client
        self._name = name
        self._row = row
        self._calls: list[Call] = []
        self._secret = secrets.token_hex(16)
        self._numbers = itertools.count(1)
        self._number = next(self._numbers)
        self._other: Json = {}
        self._other_ttl = 600

    def verify(self) -> None:
        row = self._row
        for step in row.steps.split():
            getattr(self, step)()
        self.ends()
        expected = (isinstance(self._client, Flom) and row.after_waiting) or row.outcomes
        assert sorted(str(call.outcome) for call in self._calls) == sorted(expected), f"expected {expected}"
        eventually(f"the record {row.record}", lambda: self._record() == row.record)

    def describe(self) -> str:
        return f"calls: {[(call.outcome, call.message) for call in self._calls]}, record: {self._record()}"

    def call(self) -> None:
        self._called = time.monotonic()
        self._calls.append(self._client.call(self._name, self._row))

    def works(self) -> None:
        eventually("the work", lambda: any(call.has_worked for call in self._calls) or not self._open())
        self._worker = next(call for call in self._calls if call.has_worked)

    def returns(self) -> None:
        self._worker.tell("return")

    def raises(self) -> None:
        self._worker.tell("raise")

    def interrupt(self) -> None:
        self._worker.tell("interrupt")

    def ends(self) -> None:
        eventually("the end of all calls", lambda: not self._open())

    def queues(self) -> None:
        waiting = sum(not call.has_worked for call in self._calls)
        eventually("a place in the queue", lambda: self._count_queued() == waiting or self._calls[-1].outcome)
        assert not self._calls[-1].outcome

    def leaves(self) -> None:
        """A library skips while the run is still under way, whereas flom awaits its outcome."""
        if isinstance(self._client, Flom):
            self.queues()
        else:
            eventually("the skip", lambda: all(call.has_worked for call in self._open()))
            self._assert_queue_is_empty()

    def lasts_a_minute(self) -> None:
        self.ends()
        assert time.monotonic() - self._called >= DEFAULT_WAIT

    def outlasts_a_minute(self) -> None:
        time.sleep(max(self._called + DEFAULT_WAIT + 10 - time.monotonic(), 0))
        self.queues()

    def nearly_use_up_hold(self) -> None:
        # This is more than is left if the safety margin of a fifth comes out of the hold time.
        time.sleep(HOLD * 0.82)

    def names_holder(self) -> None:
        assert "the rival" in self._calls[-1].message
        self._assert_queue_is_empty()

    def has_long_lease(self) -> None:
        assert self._service.has_ttl(self._name, 120)

    def period_ends(self) -> None:
        self.ends()

    def revoke(self) -> None:
        self._service.revoke(self._name)

    def occupy(self) -> None:
        self._rival = Rival(self._service, self._name)
        assert self._rival.holds

    def free(self) -> None:
        self._rival.release()

    def use_path(self) -> None:
        self._rival = Rival(self._service, f"{self._name}/0")

    def keep_using_path(self) -> None:
        """Take each lock below the name before the previous one is released, until the waiting job forbids that."""
        parts = itertools.count(1)

        def is_stopped() -> bool:
            following = Rival(self._service, f"{self._name}/{next(parts)}")
            self._rival.release()
            self._rival = following
            return not following.holds

        eventually("the turn of the job", is_stopped)

    def other_queues(self) -> None:
        assert self._lock("0ms") == "waiting"

    def other_begins(self) -> None:
        self._begin(self._row.run_id, timedelta())

    def other_id_begins(self) -> None:
        self._begin("b", timedelta())

    def earlier_begins(self) -> None:
        self._begin(None, EARLIER)

    def earlier_dies(self, ttl: int = 15) -> None:
        """Return when the holder counts as silent. Its lease then lasts longer than a late report may take."""
        self._other_ttl = ttl
        self.earlier_begins()
        time.sleep(ttl / 3 + 0.5)

    def earlier_dies_with_long_lease(self) -> None:
        """The rest of the lease is longer than the default wait."""
        self.earlier_dies(102)

    def other_dies(self) -> None:
        """Its lease leaves a caller more than half a minute to notice the silence."""
        self._other_ttl = 60
        self.other_begins()

    def other_succeeds(self) -> None:
        self._end(0)

    def other_fails(self) -> None:
        self._end(1)

    def _open(self) -> list[Call]:
        return [call for call in self._calls if not call.outcome]

    def _record(self) -> list[str]:
        return [attempt["outcome"] for attempt in reversed(self._service.job(self._name)["runs"])]

    def has_warned_of_silence(self) -> None:
        assert isinstance(self._client, Library)
        (warning,) = (line for line in self._client.log_lines() if f"'{self._name}'" in line.replace('"', "'"))
        assert "the other" in warning and "stopped renewing its lease" in warning

    def _count_queued(self) -> int:
        return sum("the other" not in str(waiter) for waiter in self._service.waiters(self._name))

    def _assert_queue_is_empty(self) -> None:
        assert self._count_queued() == 0

    def _send(self, method: str, path: str, body: Json | None = None) -> object:
        return self._service.request(method, f"/api/v1/lease/{path}", body, self._secret).get("state")

    def _lock(self, poll: str) -> object:
        body = {"resource": self._name, "ttl": f"{self._other_ttl}s", "name": "the other", "wait": "10m", "poll": poll}
        return self._send("PUT", f"locks/{self._number}", body)

    def _begin(self, run_id: str | None, ago: timedelta) -> None:
        assert self._lock("60s") == "held"
        began = (datetime.now(timezone.utc) - ago).isoformat()
        run = {"period": self._row.period, "runId": run_id, "began": began, "call": self._number, "retries": 9}
        self._other = {"resource": self._name, **run}
        assert self._send("POST", "job/begin", self._other) == "started"

    def _end(self, status: int) -> None:
        assert self._send("POST", "job/end", {**self._other, "status": status}) == "recorded"
        self._send("DELETE", f"locks/{self._number}")
        self._number = next(self._numbers)


class FakePlay(Play):
    """Each row has a FakeClient of its own, through which the other callers call too."""

    _client: Library
    _other_call: Call | None = None

    def queues(self) -> None:
        time.sleep(QUEUE_TIME)
        assert not self._calls[-1].outcome and not self._calls[-1].has_worked

    def has_long_lease(self) -> None:
        """Nothing shows the leases of a FakeClient."""

    def has_warned_of_silence(self) -> None:
        """The holders of a FakeClient cannot fall silent."""

    def period_ends(self) -> None:
        self.queues()
        self._fake("next_period")

    def revoke(self) -> None:
        self._fake("revoke")

    def occupy(self) -> None:
        self._fake("make_busy")

    def free(self) -> None:
        self._fake("make_free")

    def use_path(self) -> None:
        self._fake("make_busy", "/0")

    def keep_using_path(self) -> None:
        self.queues()
        self._fake("make_free", "/0")

    def other_queues(self) -> None:
        self._call_other(self._row.run_id)
        time.sleep(QUEUE_TIME)

    def earlier_begins(self) -> None:
        self.other_begins()
        self._fake("next_period")

    def earlier_dies(self, ttl: int = 15) -> None:
        self.earlier_begins()
        self.revoke()
        eventually("the end of the other", lambda: self._other_call and self._other_call.outcome)

    def other_dies(self) -> None:
        self.other_begins()
        self.revoke()
        eventually("the end of the other", lambda: self._other_call and self._other_call.outcome)

    def _record(self) -> list[str]:
        return self._fake("outcomes").split()

    def _assert_queue_is_empty(self) -> None:
        """Nothing shows the queues of a FakeClient."""

    def _fake(self, method: str, path: str = "") -> str:
        command = self._client.start(method, self._name, self._name + path)
        assert eventually(method, lambda: command.outcome) == "done", command.message
        return command.message

    def _call_other(self, run_id: str | None) -> Call:
        self._other_call = self._client.call(self._name, self._row._replace(run_id=run_id, retries=9, wait=LONG))
        return self._other_call

    def _begin(self, run_id: str | None, ago: timedelta) -> None:
        other = self._other_call or self._call_other(run_id)
        eventually("the work of the other", lambda: other.has_worked)

    def _end(self, status: int) -> None:
        other, self._other_call = self._other_call, None
        assert other
        other.tell("raise" if status else "return")
        eventually("the end of the other", lambda: other.outcome)
