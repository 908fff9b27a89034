"""The situations in which a scheduled job is called, and what follows from each in every client.

The steps are the methods of Play in job_play.py. "The other" is another caller of the same job.
"""

from __future__ import annotations

from datetime import datetime, timezone
from typing import NamedTuple

RAN = "ran"
SKIPPED = "skipped"
JOB_FAILED = "job-failed"
BUSY = "busy"
OWN_ERROR = "own-error"
INTERRUPTED = "interrupted"
LOST = "lost"
REFUSED = "refused"

LONG = 600
HOLD = 20
# This expression is due once a month, two weeks from now.
EXPRESSION = f"0 0 {(datetime.now(timezone.utc).day + 13) % 28 + 1} * *"


class Situation(NamedTuple):
    """One row. Times are in seconds.

    Attributes:
        outcomes: How the calls end, in any order.
        record: The outcomes of the job's attempts, oldest first.
        after_waiting: The one difference. By default, flom waits for a run under way, and so ends like this.
        period: None is a day that has just begun.
    """

    title: str
    steps: str
    outcomes: list[str]
    record: list[str]
    after_waiting: list[str] | None = None
    period: str | None = None
    run_id: str | None = None
    retries: int = 0
    wait: int | None = None
    hold: int | None = None


RUNS = "call works returns"
BEHIND_DEAD_HOLDER = "earlier_dies_with_long_lease call works returns has_warned_of_silence"
SUCCEEDED = "other_begins other_succeeds"
FAILED = "other_begins other_fails"
FOLLOWS = "call queues other_succeeds works returns"
OVERTAKEN = "occupy other_queues call queues free other_begins"

SITUATIONS = [
    Situation("due", "call works has_long_lease returns", [RAN], ["succeeded"]),
    Situation("due, with no time to wait", RUNS, [RAN], ["succeeded"], wait=0),
    Situation("succeeded earlier", f"{SUCCEEDED} call", [SKIPPED], ["succeeded"]),
    Situation("succeeded earlier, and name busy", f"{SUCCEEDED} occupy call", [SKIPPED], ["succeeded"], wait=LONG),
    Situation("failed earlier", f"{FAILED} call", [JOB_FAILED], ["failed"]),
    Situation("failed earlier, with a retry", f"{FAILED} {RUNS}", [RAN], ["failed", "succeeded"], retries=1),
    Situation("no retry left", f"{FAILED} {FAILED} call", [JOB_FAILED], ["failed", "failed"], retries=1),
    Situation("the work fails", "call works raises", [OWN_ERROR], ["failed"]),
    Situation("interrupted", "call works interrupt", [INTERRUPTED], ["failed"]),
    Situation("revoked", "call works revoke", [LOST], ["lost"]),
    Situation("name busy, then free", "occupy call queues free works returns", [RAN], ["succeeded"]),
    Situation("name busy beyond the wait", "occupy call ends names_holder", [BUSY], [], wait=3),
    Situation("name busy, with no time to wait", "occupy call ends names_holder", [BUSY], [], wait=0),
    Situation("name busy beyond the period", "occupy call period_ends", [BUSY], [], period="minute", wait=LONG),
    Situation("path in steady use", "use_path call keep_using_path works returns", [RAN], ["succeeded"]),
    Situation("under way, succeeds", "other_begins call leaves other_succeeds", [SKIPPED], ["succeeded"]),
    Situation("under way, fails", "other_begins call leaves other_fails", [SKIPPED], ["failed"], [JOB_FAILED]),
    Situation("awaited, succeeds", "other_begins call queues other_succeeds", [SKIPPED], ["succeeded"], wait=LONG),
    Situation("awaited, fails", "other_begins call queues other_fails", [JOB_FAILED], ["failed"], wait=LONG),
    Situation(
        "awaited, fails, with a retry",
        "other_begins call queues other_fails works returns",
        [RAN],
        ["failed", "succeeded"],
        retries=1,
        wait=LONG,
    ),
    Situation(
        "expression with a retry",
        "other_begins call queues other_fails works returns",
        [RAN],
        ["failed", "succeeded"],
        period=EXPRESSION,
        retries=1,
    ),
    Situation(
        "calendar period with a retry", "other_begins call leaves other_succeeds", [SKIPPED], ["succeeded"], retries=1
    ),
    Situation("under way beyond the wait", "other_begins call ends", [BUSY], ["running"], wait=3),
    Situation("under way, with no time to wait", "other_begins call ends", [BUSY], ["running"], wait=0),
    Situation("begins while queued, succeeds", f"{OVERTAKEN} leaves other_succeeds", [SKIPPED], ["succeeded"]),
    Situation("begins while queued, fails", f"{OVERTAKEN} leaves other_fails", [SKIPPED], ["failed"], [JOB_FAILED]),
    Situation("second worker on the host", "call works call leaves returns", [RAN, SKIPPED], ["succeeded"]),
    Situation("earlier period still going", "earlier_begins call", [JOB_FAILED], ["running"]),
    Situation("earlier period outlasts the wait", "earlier_begins call", [JOB_FAILED], ["running"], wait=3),
    Situation("earlier period ends in the wait", f"earlier_begins {FOLLOWS}", [RAN], ["succeeded"] * 2, wait=LONG),
    Situation("holder of the earlier period has died", f"earlier_dies {RUNS}", [RAN], ["lost", "succeeded"]),
    Situation("next period", f"earlier_begins other_succeeds {RUNS}", [RAN], ["succeeded", "succeeded"]),
    Situation("hold nearly used up", "call works nearly_use_up_hold returns", [RAN], ["succeeded"], hold=HOLD),
    Situation("hold exceeded", "call works", [LOST], ["failed"], hold=HOLD),
    Situation("run ID succeeded earlier", f"{SUCCEEDED} call", [SKIPPED], ["succeeded"], run_id="a"),
    Situation("run ID failed earlier", f"{FAILED} call", [JOB_FAILED], ["failed"], run_id="a"),
    Situation(
        "run ID under way, succeeds", "other_begins call queues other_succeeds", [SKIPPED], ["succeeded"], run_id="a"
    ),
    Situation("run ID under way, fails", "other_begins call queues other_fails", [JOB_FAILED], ["failed"], run_id="a"),
    Situation("new run ID", f"other_id_begins other_fails {RUNS}", [RAN], ["failed", "succeeded"], run_id="a"),
    Situation("other run ID still going", "other_id_begins call", [JOB_FAILED], ["running"], run_id="a"),
    Situation("run IDs take turns", f"other_id_begins {FOLLOWS}", [RAN], ["succeeded"] * 2, run_id="a", wait=LONG),
    Situation("bad run ID", "call", [REFUSED], [], run_id="a?"),
    Situation("misspelt period", "call", [REFUSED], [], period="dayly"),
]

# These rules are only for applications. flom waits until its period ends, and queues only once on each host.
SITUATIONS_OF_LIBRARIES = [
    Situation(
        "run ID under way for more than a minute",
        "other_begins call queues outlasts_a_minute other_fails works returns",
        [RAN],
        ["failed", "succeeded"],
        run_id="a",
        retries=1,
    ),
    Situation("dead holder with a long lease", BEHIND_DEAD_HOLDER, [RAN], ["lost", "succeeded"]),
    Situation(
        "dead holder with a long lease, stated wait", BEHIND_DEAD_HOLDER, [RAN], ["lost", "succeeded"], wait=LONG
    ),
    Situation(
        "dead holder of the same run ID",
        "other_dies call works returns has_warned_of_silence",
        [RAN],
        ["lost", "succeeded"],
        run_id="a",
        retries=1,
    ),
    Situation(
        "dead holder of the same run, stated wait",
        "other_dies call ends has_warned_of_silence",
        [JOB_FAILED],
        ["lost"],
        wait=LONG,
    ),
    Situation("name busy for a minute", "occupy call lasts_a_minute names_holder", [BUSY], []),
    Situation(
        "two workers on the host are queued",
        "occupy call queues call queues free works leaves returns",
        [RAN, SKIPPED],
        ["succeeded"],
    ),
]
