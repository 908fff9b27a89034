"""Matches the end of a ``with`` block to its beginning, and finds the blocks that enclose a call.

Both go by stack frames. A thread identifies neither, because frameworks such as FastAPI begin a block in one thread of
a pool, run other requests in that thread, and end the block in another.
"""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import dis
import inspect
import os
import sys
from types import FrameType
from typing import Any

from ._held import HeldLock

MAX_OWNER_LENGTH = 200

_DELEGATES = {"__enter__", "__exit__", "__aenter__", "__aexit__", "enter_context", "enter_async_context"}
_GENERATORS = inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR
_entered: contextvars.ContextVar[tuple[Block, ...]] = contextvars.ContextVar("flomd_blocks", default=())


class Block:
    """One ``with`` block.

    Attributes:
        site: The frame or exit stack that will end the block; None if ``__enter__`` was called by other means.
        anchor: A frame that is on the stack while the body runs; None once the block has ended.
    """

    held: HeldLock

    def __init__(self, of_lock: Blocks, caller: FrameType, task: asyncio.Task[Any] | None) -> None:
        enclosing = _enclosing()
        if any(block.of_lock is of_lock for block in enclosing):
            raise RuntimeError(f"the lock {of_lock.label} is not reentrant, and this thread or task already holds it")
        self.of_lock: Blocks = of_lock
        self.task = task
        self.pid = os.getpid()
        self.owner: str = _owner_within(enclosing)
        self.anchor: FrameType | None = _anchor(caller)
        self.site = _site(caller)
        if not task and isinstance(self.site, FrameType) and not _is_at_with(self.site):
            self.site = None
        self.is_open = self.cancelled = False

    def cancel(self) -> None:
        if self.task and self.is_open:
            self.cancelled = self.task.cancel()


class Blocks:
    """The running blocks of one Lock. Thread-safe, because each change is a single operation on a dict."""

    def __init__(self, label: str) -> None:
        self.label = label
        self._open: dict[object, Block] = {}

    def enter(self, block: Block, held: HeldLock) -> None:
        held.check()
        block.held = held
        if self._open.setdefault(block.site, block) is not block:
            raise self._ambiguous()
        block.is_open = True
        _entered.set((*(outer for outer in _entered.get() if outer.is_open), block))

    def leave(self, caller: FrameType, task: asyncio.Task[Any] | None) -> Block:
        block = self._open.pop(_site(caller), None) or self._open.pop(None, None)
        if block is None:
            running = list(self._open.values())
            if not running:
                raise RuntimeError(f"this thread or task has not entered the lock {self.label}")
            matching = [other for other in running if task and other.task is task] or running
            if len(matching) != 1:
                raise self._ambiguous()
            block = self._open.pop(matching[0].site)
        block.is_open = False
        block.site = block.anchor = block.task = None
        return block

    def _ambiguous(self) -> RuntimeError:
        return RuntimeError(
            f"the blocks that share the lock {self.label} cannot be told apart; "
            "use a with statement, acquire(), or a Lock object for each block"
        )


def new_owner() -> str:
    """Return a name for a new request, from which the server learns which blocks wait for it."""
    return _owner_within(_enclosing())


def _owner_within(enclosing: list[Block]) -> str:
    own = os.urandom(8).hex()
    if not enclosing:
        return own
    nested = f"{enclosing[-1].owner}:{own}"
    return nested if len(nested) <= MAX_OWNER_LENGTH else own


def _enclosing() -> list[Block]:
    candidates = [block for block in _entered.get() if block.is_open and block.pid == os.getpid()]
    stack = set()
    frame = sys._getframe(1) if candidates else None
    while frame:
        stack.add(frame)
        # An event loop runs its tasks concurrently, so a block around the loop need not be waiting for this one.
        frame = None if frame.f_globals.get("__name__") == "asyncio.events" else frame.f_back
    return [block for block in candidates if block.anchor in stack]


def _site(frame: FrameType) -> object:
    while frame.f_code.co_name in _DELEGATES and frame.f_back:
        delegate = frame.f_locals.get("self")
        if isinstance(delegate, (contextlib.ExitStack, contextlib.AsyncExitStack)):
            return delegate
        frame = frame.f_back
    return frame


def _anchor(frame: FrameType) -> FrameType:
    """Skip wrappers, including the generator of a @contextmanager, which is suspended while the body runs."""
    while (caller := frame.f_back) and (
        frame.f_code.co_name in _DELEGATES
        or (frame.f_code.co_flags & _GENERATORS and caller.f_code.co_name in _DELEGATES)
    ):
        frame = caller
    return frame


def _is_at_with(frame: FrameType) -> bool:
    code, position = frame.f_code.co_code, frame.f_lasti
    # From Python 3.14 on, a with statement loads __enter__ and then makes an ordinary call.
    return (
        dis.opname[code[position]] in ("SETUP_WITH", "BEFORE_WITH") or dis.opname[code[position - 2]] == "LOAD_SPECIAL"
    )
