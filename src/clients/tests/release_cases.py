"""The table of cases for a rule of all four clients: a living client delivers its release once the work has ended.

All cases share two outages of a persistent server. A case yields the moment at which it wants to continue.
"""

from __future__ import annotations

import enum
from collections.abc import Callable, Iterator, Sequence

from applications import JAVA_CLIENTS, SCRIPTS, Application
from service import Rival, eventually

CLOSE_TIME = 5
# What a busy machine may add to the time of a call.
SLACK = 3
LONG_MS = 3_600_000


class Moment(enum.Enum):
    START = enum.auto()
    SHORT_OUTAGE = enum.auto()
    TIMELY_RETURN = enum.auto()
    LONG_OUTAGE = enum.auto()
    PROMISE_OVER = enum.auto()
    LATE_RETURN = enum.auto()
    # The clients have had the time to send what they must not send.
    SETTLED = enum.auto()


Steps = Iterator[Moment]
Case = Callable[[Application], Steps]
CASES: list[tuple[Case, Sequence[str]]] = []


def case(*clients: str) -> Callable[[Case], None]:
    return lambda steps: CASES.append((steps, clients or (*JAVA_CLIENTS, *SCRIPTS)))


@case()
def a_release_arrives_after_a_timely_return_and_other_locks_stay(app: Application) -> Steps:
    app.take("a")
    app.take("b")
    yield Moment.SHORT_OUTAGE
    app.release("a")
    yield Moment.TIMELY_RETURN
    app.await_free("a")
    assert app.is_taken("b")
    app.release("b")
    app.await_free("b")


@case()
def a_release_arrives_after_a_late_return_without_a_new_request(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("a")
    yield Moment.LONG_OUTAGE
    app.release("a")
    yield Moment.LATE_RETURN
    app.await_free("a")


@case()
def releasing_the_last_lost_lock_ends_the_session(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("a")
    session = app.session("a")
    assert app.is_open(session)
    yield Moment.PROMISE_OVER
    app.release_lost("a")
    yield Moment.LATE_RETURN
    app.await_free("a")
    app.await_end(session)


@case()
def a_leader_does_not_wait_behind_its_own_old_session(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("a")
    session = app.session("a")
    yield Moment.PROMISE_OVER
    app.release_lost("a")
    app.do("request", "a")
    yield Moment.LATE_RETURN
    app.await_state("a", "held")
    assert app.session("a") != session


@case()
def reporting_a_loss_releases_nothing(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("a")
    yield Moment.PROMISE_OVER
    app.await_state("a", "lost")
    yield Moment.SETTLED
    assert app.is_taken("a")
    app.release_lost("a")
    app.await_free("a")


@case()
def a_job_that_is_still_stopping_keeps_its_lock_despite_new_requests(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("stopped")
    app.take("stopping")
    yield Moment.PROMISE_OVER
    app.release_lost("stopped")
    yield Moment.LATE_RETURN
    app.take("new")
    yield Moment.SETTLED
    assert app.is_taken("stopping")
    session = app.session("stopping")
    assert app.session("new") != session
    app.release_lost("stopping")
    app.await_free("stopped")
    app.await_free("stopping")
    app.await_end(session)
    assert app.is_taken("new")
    app.release("new")


@case("leased-java", *SCRIPTS)
def a_keep_time_outlasts_the_session(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("kept", LONG_MS)
    app.take("plain")
    yield Moment.PROMISE_OVER
    app.release_lost("kept")
    app.release_lost("plain")
    yield Moment.SETTLED
    app.await_free("plain")
    assert not Rival(app.service, app.path("kept")).holds


@case("leased-java")
def a_reservation_stays(app: Application) -> Steps:
    app.take("a")
    app.do("reserve", ms=LONG_MS)
    yield Moment.SETTLED
    assert app.is_taken("a")
    assert not app.warnings()


@case()
def an_undelivered_release_delays_closing_only_briefly(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("a")
    app.take("b")
    yield Moment.LONG_OUTAGE
    app.release("a")
    app.release("b")
    assert CLOSE_TIME - 1 < app.close() < CLOSE_TIME + SLACK
    eventually("a warning", app.warnings)
    yield Moment.SETTLED
    (warning,) = app.warnings()
    assert all(app.path(lock) in warning for lock in "ab"), warning


@case()
def closing_is_prompt_and_silent_if_all_releases_were_delivered(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("a")
    app.release("a")
    app.await_free("a")
    yield Moment.LONG_OUTAGE
    assert app.close() < SLACK
    yield Moment.SETTLED
    assert not app.warnings()


@case()
def closing_does_not_release_a_lost_lock(app: Application) -> Steps:
    yield Moment.TIMELY_RETURN
    app.take("a")
    yield Moment.PROMISE_OVER
    app.await_state("a", "lost")
    yield Moment.LATE_RETURN
    assert app.close() < SLACK
    yield Moment.SETTLED
    assert app.is_taken("a")
    assert not app.warnings()
