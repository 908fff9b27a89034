"""One call of a scheduled job, for threads and for tasks."""

from __future__ import annotations

import asyncio
import contextlib
import time
from collections.abc import Awaitable, Callable, Iterator

from ._blocks import continue_block
from ._errors import FlomdError, LockBusyError, LockLostError, UnavailableError
from ._held import HeldLock
from ._job_messages import JobMessages
from ._job_wait import JobLock, JobWait, SkippedError
from ._lock import Lock
from ._running import running
from ._support import pauses

# The exit status that is recorded for work that has raised an exception.
RAISED = 1
# The exit status that is recorded for work that has outlasted its hold time, as flom records it.
HOLD_EXPIRED = 95


class JobCall:
    """Asks whether the run is due, takes the lock, begins an attempt, and reports its outcome before the release.

    Work that has outlasted its hold time has failed. After any other loss it reports nothing, because it may have
    returned early. The server records that loss.
    """

    def __init__(self, lock: Lock, wait: float | None, messages: JobMessages) -> None:
        self._wait = JobWait(messages, wait)
        self._lock = JobLock(lock, self._wait)
        self._messages = messages
        self._backoff = pauses()
        self._is_settled = False

    def run(self, work: Callable[[], object]) -> object:
        result = None
        while not self._messages.lease:
            self._messages.send("check")
            if not self._wait.is_due():
                break
            try:
                with self._lock as held:
                    if self._begin(held):
                        result = self._attempt(held, work)
            except SkippedError:
                break
            except FlomdError as error:
                time.sleep(self._recover(error))
        return result

    async def run_async(self, work: Callable[[], Awaitable[object]]) -> object:
        result = None
        while not self._messages.lease:
            await self._messages.send_async("check")
            if not self._wait.is_due():
                break
            try:
                async with self._lock as held:
                    if await self._begin_async(held):
                        result = await self._attempt_async(held, work)
            except SkippedError:
                break
            except FlomdError as error:
                await asyncio.sleep(self._recover(error))
        return result

    def _begin(self, held: HeldLock) -> bool:
        self._messages.lease = held._lease
        try:
            self._messages.send("begin")
            return self._has_begun(held)
        except BaseException:
            # The server may have stored the beginning. If it has not, it refuses this.
            with self._messages.ensuring(held._request.number, "cancel"):
                self._messages.send("cancel", is_patient=False)
            raise

    async def _begin_async(self, held: HeldLock) -> bool:
        self._messages.lease = held._lease
        try:
            with _despite_loss(held):
                await self._messages.send_async("begin")
            return self._has_begun(held)
        except (Exception, asyncio.CancelledError):
            with self._messages.ensuring(held._request.number, "cancel"):
                await self._messages.send_async("cancel", is_patient=False)
            raise

    def _attempt(self, held: HeldLock, work: Callable[[], object]) -> object:
        status, is_patient = RAISED, True
        try:
            with running(held):
                result, status = work(), 0
            return result
        except BaseException as error:
            # A program that was told to stop does not wait for a server.
            is_patient = isinstance(error, Exception)
            raise
        finally:
            with self._reporting(held, status) as reported:
                if reported is not None:
                    self._messages.send("end", reported, is_patient)

    async def _attempt_async(self, held: HeldLock, work: Callable[[], Awaitable[object]]) -> object:
        try:
            # gather() passes a cancellation on to the work, and then raises it even if the work has swallowed it.
            with running(held):
                (result,) = await asyncio.gather(continue_block(work))
        except (Exception, asyncio.CancelledError, KeyboardInterrupt, SystemExit) as error:
            await self._end_async(held, RAISED, isinstance(error, Exception))
            raise
        await self._end_async(held, 0, True)
        return result

    async def _end_async(self, held: HeldLock, status: int, is_patient: bool) -> None:
        with self._reporting(held, status) as reported:
            if reported is not None:
                await self._messages.send_async("end", reported, is_patient)

    @contextlib.contextmanager
    def _reporting(self, held: HeldLock, status: int) -> Iterator[int | None]:
        """Surround the report, and yield the status to send, if there is one."""
        with _despite_loss(held):
            is_held, loss = held.is_held(), held._request.loss
            self._is_settled = is_held and status == 0
            if is_held or (loss and loss.reason == "expired"):
                reported = status if is_held else HOLD_EXPIRED
                with self._messages.ensuring(held._request.number, "end", reported):
                    yield reported
            else:
                yield None

    def _has_begun(self, held: HeldLock) -> bool:
        state = self._messages.state()
        if state == "due":
            raise held._request.lost_error("revoked", "the server no longer had it when the job was about to start")
        self._is_settled = state != "started"
        if not self._is_settled:
            held.check()
        return not self._is_settled

    def _recover(self, error: FlomdError) -> float:
        """Return the pause before the call goes on, or raise the error."""
        if self._messages.lease:
            # A loss changes nothing once the work has succeeded or was skipped.
            if self._is_settled and isinstance(error, LockLostError):
                return 0
            raise error
        if isinstance(error, LockBusyError):
            self._wait.refusal = error
            return 0
        if not (isinstance(error, UnavailableError) and self._messages.search_left() > 0):
            raise error
        self._wait.suspend()
        return next(self._backoff)


@contextlib.contextmanager
def _despite_loss(held: HeldLock) -> Iterator[None]:
    """Keep the loss of the lock from cancelling the task."""
    request = held._request
    interrupt, request.interrupt = request.interrupt, lambda: None
    try:
        yield
    finally:
        request.interrupt = interrupt
