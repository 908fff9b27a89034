"""The wait of a scheduled job's call in the queue of its lock."""

from __future__ import annotations

from ._cron import is_expression
from ._errors import LockBusyError, UnavailableError, error_of
from ._http import Json
from ._job_messages import JobMessages, is_exiting
from ._lock import Lock
from ._period import TRIGGER_MARGIN, is_frequent
from ._request import Request, Terms
from ._support import Deadline, log

DEFAULT_WAIT = 60.0
# After an outage, a question can overtake the report of an earlier run. A stated wait replaces this time.
LATE_REPORT_TIME = 5.0
# A live holder counts as silent only for a moment, while its renewal is under way.
QUIET_SILENCE = 5.0
FIRST_CHECK_INTERVAL = 0.1
MAX_CHECK_INTERVAL = 1.0


class SkippedError(Exception):
    """Withdraws the request of a call that need not run."""


class JobWait:
    """Decides whether a call skips, fails or goes on waiting. Only time between two answers counts as waited.

    Attributes:
        refusal: Why the call has not got the lock. One more question then decides how it ends.
    """

    def __init__(self, messages: JobMessages, stated: float | None) -> None:
        self.messages = messages
        self.refusal: LockBusyError | None = None
        self._stated = stated
        self._needs_outcome = _needs_outcome(messages.parameters)
        self._waited = self._pause = 0.0
        self._interval = FIRST_CHECK_INTERVAL
        self._next_check: Deadline | None = None
        self._has_only_met_overrun = True
        self._is_answered = True
        self._silence = 0.0
        self._has_warned = False

    def is_due(self) -> bool:
        """Return whether the latest answer lets the call ask for the lock, or raise the error that ends the call."""
        answer = self.messages.answer
        state = answer.get("state")
        if answer.get("paused"):
            log.info("the job %s: %s", self.messages.label, answer["detail"])
            return False
        if "leftMillis" in answer:
            # Only the server knows for certain when the period of a cron expression ends.
            self.messages.period_left = Deadline(answer["leftMillis"] / 1000 - TRIGGER_MARGIN).remaining
        self._has_only_met_overrun &= state == "overrun"
        if state == "overrun" and not self.refusal and self._tolerates_overrun():
            return True
        if state == "late" and self.refusal:
            raise self._busy(self.refusal)
        skips_run_under_way = self._stated is None and not self._needs_outcome
        if self.messages.state() == "succeeded" or (state == "running" and skips_run_under_way):
            return False
        if self.refusal:
            raise self._busy(self.refusal)
        return True

    def left(self) -> float:
        if self._stated is not None:
            own = self._stated - self._waited
        else:
            own = min(DEFAULT_WAIT - self._waited, self.messages.search_left() if is_exiting() else DEFAULT_WAIT)
        return min(own, self.messages.period_left())

    def watch(self, since: float) -> float | None:
        """Ask about the run if it is time to. Return the pause until the next question, or None without an answer."""
        if self._next_check and not self._next_check.passed():
            return self._next_check.remaining()
        if self._next_check and not self._check(since):
            return None
        self._pause = max(min(self._interval, self.left()), 0)
        self._interval = min(2 * self._interval, MAX_CHECK_INTERVAL)
        self._next_check = Deadline(self._pause)
        return self._pause

    def suspend(self) -> None:
        """Stop counting the time, because the request is not known to be in the queue."""
        self._next_check = None

    def _check(self, since: float) -> bool:
        if self._is_answered:
            self.messages.restart_search()
        try:
            self.messages.send_once("check", None, since)
        except UnavailableError:
            self._is_answered = False
            self.suspend()
            if self.messages.search_left() <= 0:
                raise
            return False
        self._is_answered = True
        self._note_silence()
        if self._stated is None and "silent" in self.messages.answer:
            # The lease of a silent holder can outlast the default wait.
            self._waited = 0.0
        elif not (self._stated is None and self._needs_outcome and self.messages.answer.get("state") == "running"):
            self._waited += self._pause
        if self.left() > 0 and not self.is_due():
            raise SkippedError
        return True

    def _note_silence(self) -> None:
        """A killed holder stalls its job until its lease expires, which would otherwise look like a hang."""
        self._silence = self._silence + self._pause if "silent" in self.messages.answer else 0.0
        if self._silence >= QUIET_SILENCE and not self._has_warned:
            self._has_warned = True
            log.warning(
                "%s; its holder has stopped renewing its lease, so this call waits until it returns or the lease "
                "expires",
                self.messages.describe(),
            )

    def _tolerates_overrun(self) -> bool:
        """A run that has begun while this call was queued is just another holder of the lock.

        So is one whose holder has fallen silent, because its lease may be about to expire, and any run that precedes a
        call with a run ID, whose work would still be owed.
        """
        default = LATE_REPORT_TIME if self.messages.parameters["runId"] is None else DEFAULT_WAIT
        limit = default if self._stated is None else self._stated
        return not self._has_only_met_overrun or self._waited < limit or "silent" in self.messages.answer

    def _busy(self, refusal: LockBusyError) -> LockBusyError:
        subject = f"the job {self.messages.label}: the run for {self.messages.answer['run']}"
        if self.messages.answer["state"] == "running":
            message = f"{subject} is under way, and {refusal}"
            message += "" if self._needs_outcome else "; a call without a stated wait would skip"
        else:
            message = f"{subject} could not start, because {refusal}; set wait to wait longer"
        return type(refusal)(message, refusal._problem)


def _needs_outcome(job: Json) -> bool:
    """Whether work can be left undone if a call skips a run that is under way and then fails.

    No later period makes up for a run ID, and an expression has no later call that could use the retries.
    """
    return job["runId"] is not None or (job["retries"] > 0 and is_expression(job["period"]))


class JobRequest(Request):
    """Waits without a limit at the server, and leaves the queue when the JobWait says so."""

    def __init__(self, wait: JobWait, terms: Terms, owner: str) -> None:
        needs_long_lease = not is_frequent(wait.messages.parameters["period"])
        super().__init__(wait.messages.service, terms, owner, needs_long_lease)
        self._job_wait = wait
        self._repetition = Deadline(0)
        self._seen_wakes = 0

    def _attempt(self, since: float) -> float | None:
        wait = self._job_wait
        is_last = wait.left() <= 0
        if is_last or self._is_withdrawn or self._seen_wakes != self.wakes or self._repetition.passed():
            self._seen_wakes, self.answer = self.wakes, {}
            if (pause := super()._attempt(since)) is None:
                return None
            self._repetition = Deadline(pause)
        if self.answer.get("state") != "waiting":
            wait.suspend()
        elif is_last:
            detail, holder = "earlier requests still wait for the lock", self.answer.get("holder")
            raise error_of({"type": "busy", "reason": "timed-out", "detail": detail, "holder": holder})
        elif (pause := wait.watch(since)) is None:
            self._repetition = Deadline(0)
        else:
            return max(min(pause, self._repetition.remaining()), 0)
        return max(self._repetition.remaining(), 0)

    def _patience(self) -> float:
        return self._job_wait.messages.search_left()


class JobLock(Lock):
    """The lock of a job, for one call."""

    def __init__(self, lock: Lock, wait: JobWait) -> None:
        self._service, self._terms, self._blocks = lock._service, lock._terms, lock._blocks
        self._job_wait = wait

    def _request(self, owner: str) -> Request:
        return JobRequest(self._job_wait, self._terms, owner)
