"""The lock as a context manager, an asynchronous context manager and a decorator."""

from __future__ import annotations

import asyncio
import contextlib
import functools
import math
import sys
from collections.abc import Callable, Sequence
from types import FrameType
from typing import Any, TypedDict, TypeVar, cast

from ._blocks import Block, Blocks, new_owner
from ._decorators import is_async, require_eager
from ._errors import Holder, LockLostError, holder_in
from ._held import HeldLock
from ._http import Json
from ._request import Request, Terms
from ._service import Service
from ._statements import beginning_statement, tracks_statements, unknown_statement
from ._support import duration, monotonic

F = TypeVar("F", bound=Callable[..., Any])


class LockOptions(TypedDict, total=False):
    """Options of all kinds of locks. Times are in seconds.

    Attributes:
        wait: How long to wait for the lock: 0 does not wait, and None (the default) or True waits without a limit.
        hold: The longest time for which the lock is held. After it, the lock is lost.
        keep: The shortest time, from the grant, for which others cannot get the lock, even if it is released.
        priority: 0 (the default) to 9. Waiters with a higher priority get the lock first.
        reason: What the lock is for, as operators and other clients see it.
        on_lost: Called once in a background thread, with the LockLostError, if the lock is lost while it is held.
    """

    wait: float | None
    hold: float | None
    keep: float | None
    priority: int | None
    reason: str | None
    on_lost: Callable[[LockLostError], object] | None


class Lock:
    """A lock with its options, as returned by Client. Threads and tasks may share it. It is not reentrant."""

    def __init__(
        self, service: Callable[[], Service], names: Sequence[str], parameters: Json, options: LockOptions
    ) -> None:
        if unknown := options.keys() - LockOptions.__annotations__.keys():
            raise TypeError(f"unknown option {min(unknown)!r}; allowed: {', '.join(LockOptions.__annotations__)}")
        wait = options.get("wait")
        wait = math.inf if wait is None or wait is True else wait
        if not wait >= 0:
            raise ValueError(f"wait must be None or at least 0, not {wait!r}")
        optional = {
            "hold": duration(options.get("hold")),
            "keep": duration(options.get("keep")),
            "priority": options.get("priority"),
            "reason": options.get("reason"),
        }
        given = {name: value for name, value in optional.items() if value is not None}
        label = ", ".join(map(repr, names))
        self._service = service
        self._terms = Terms(label, parameters, given, wait, options.get("hold") or math.inf, options.get("on_lost"))
        self._blocks = Blocks(label)

    def __repr__(self) -> str:
        return f"<Lock {self._terms.label}>"

    def acquire(self) -> HeldLock:
        """Wait for the lock. The caller must release the result; a ``with`` statement does both.

        Raises:
            LockBusyError: The lock was not granted within ``wait``.
            UnavailableError: No server answered in time.
            RefusedError: The server rejected the request.
        """
        request = self._request(new_owner())
        try:
            return HeldLock(request.run())
        except BaseException:
            request.withdraw(monotonic())
            raise

    async def acquire_async(self) -> HeldLock:
        """Like acquire(), but without blocking the event loop. Cancelling the task withdraws the request."""
        request = self._request(new_owner())
        try:
            return HeldLock(await request.run_async())
        except Exception:
            request.abandon()
            raise

    def holder(self) -> Holder | None:
        """Return a client whose lock would block this one now, or None."""
        return holder_in(self._service().transport.send("POST", "/holder", "", self._terms.resource, monotonic()))

    def __enter__(self) -> HeldLock:
        block = Block(self._blocks, sys._getframe(1), None, beginning_statement(self))
        request = self._request(block.owner)
        request.statement = block.statement
        try:
            self._blocks.enter(block, HeldLock(request.run()))
            return block.held
        except BaseException:
            self._blocks.close(block)
            request.withdraw(monotonic())
            raise

    @tracks_statements
    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        block = None
        try:
            block = self._blocks.find(sys._getframe(1), None)
            self._blocks.close(block)
            block.held.release()
        except LockLostError:
            if not isinstance(error, KeyboardInterrupt):
                raise
        except BaseException:
            self._abandon(block, sys._getframe(1), None)
            raise

    async def __aenter__(self) -> HeldLock:
        loop = asyncio.get_running_loop()
        block = Block(self._blocks, sys._getframe(1), asyncio.current_task(), unknown_statement)
        request = self._request(block.owner)
        request.interrupt = lambda: loop.call_soon_threadsafe(block.cancel)
        try:
            self._blocks.enter(block, HeldLock(await request.run_async()))
            return block.held
        except Exception:
            self._blocks.close(block)
            if request.lease:
                await request.call_later(request.withdraw)
            raise

    async def __aexit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        block = None
        try:
            block = self._blocks.find(sys._getframe(1), asyncio.current_task())
            await self._end_async(block, error)
        except LockLostError:
            raise
        except Exception:
            self._abandon(block, sys._getframe(1), asyncio.current_task())
            raise

    def _abandon(self, block: Block | None, caller: FrameType, task: asyncio.Task[Any] | None) -> None:
        """End a block whose exit was interrupted at any step, as by the exception of a signal handler."""
        with contextlib.suppress(RuntimeError):
            block = block or self._blocks.find(caller, task)
            self._blocks.close(block)
            block.held._abandon()

    async def _end_async(self, block: Block, error: BaseException | None) -> None:
        task = asyncio.current_task()
        self._blocks.close(block)
        cancelled_by_caller = isinstance(error, asyncio.CancelledError)
        if task and block.cancelled:
            # Like asyncio.timeout(), convert only the cancellation that this block has requested.
            others = task.uncancel() if sys.version_info >= (3, 11) else 0
            cancelled_by_caller = cancelled_by_caller and others > 0
        with contextlib.suppress(LockLostError) if cancelled_by_caller else contextlib.nullcontext():
            await block.held.release_async()

    def __call__(self, function: F) -> F:
        """Decorate a function or coroutine function, so that each call holds the lock."""

        @functools.wraps(function)
        def locked(*args: object, **kwargs: object) -> object:
            with self:
                return require_eager(function(*args, **kwargs))

        @functools.wraps(function)
        async def locked_async(*args: object, **kwargs: object) -> object:
            async with self:
                return require_eager(await function(*args, **kwargs))

        return cast(F, locked_async if is_async(function) else locked)

    def _request(self, owner: str) -> Request:
        return Request(self._service(), self._terms, owner)
