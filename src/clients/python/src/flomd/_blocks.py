"""Matches the end of a ``with`` block to its beginning, and finds the blocks that enclose a call.

Both go by stack frames. A thread identifies neither, because frameworks such as FastAPI begin a block in one thread of
a pool, run other requests in that thread, and end the block in another. The thread or task decides only where no
frame matches.
"""

from __future__ import annotations

import asyncio
import contextlib
import contextvars
import dis
import inspect
import os
import sys
import threading
from collections.abc import Awaitable, Callable
from types import FrameType
from typing import Any

from ._held import HeldLock
from ._statements import Statement, unknown_statement

MAX_OWNER_LENGTH = 200

_DELEGATES = {"__enter__", "__exit__", "__aenter__", "__aexit__", "enter_context", "enter_async_context"}
_STACKS = (contextlib.ExitStack, contextlib.AsyncExitStack)
_GENERATORS = inspect.CO_GENERATOR | inspect.CO_ASYNC_GENERATOR
_entered: contextvars.ContextVar[tuple[Block, ...]] = contextvars.ContextVar("flomd_blocks", default=())


class Block:
    """One ``with`` block.

    Attributes:
        site: The frame or exit stack that will end the block; the thread if ``__enter__`` was called by other means.
        actor: The task or thread that began the block.
        anchor: A frame that is on the stack while the body runs; None once the block has ended.
    """

    held: HeldLock

    def __init__(
        self, of_lock: Blocks, caller: FrameType, task: asyncio.Task[Any] | None, statement: Statement
    ) -> None:
        enclosing = _enclosing()
        if any(block.of_lock is of_lock for block in enclosing):
            raise RuntimeError(f"the lock {of_lock.label} is not reentrant, and this thread or task already holds it")
        self.of_lock: Blocks = of_lock
        self.task = task
        self.pid = os.getpid()
        self.owner: str = _owner_within(enclosing)
        self.anchor: FrameType | None = _anchor(caller)
        self.site = _site(caller)
        self.actor: object = task or threading.get_ident()
        if not task and isinstance(self.site, FrameType) and not _is_at_with(self.site):
            self.site = self.actor
        self.statement = statement if self.site is caller else unknown_statement
        self.is_entered = self.cancelled = False

    @property
    def is_open(self) -> bool:
        return self.is_entered and self.statement() is not None

    def cancel(self) -> None:
        if self.task and self.is_open:
            self.cancelled = self.task.cancel()


class Blocks:
    """The running blocks of one Lock. Thread-safe, because each change is a single operation on a dict."""

    def __init__(self, label: str) -> None:
        self.label = label
        self._open: dict[object, Block] = {}

    def __reduce__(self) -> tuple[type[Blocks], tuple[str]]:
        return Blocks, (self.label,)

    def enter(self, block: Block, held: HeldLock) -> None:
        held.check()
        block.held = held
        for earlier in [] if block.task else list(self._open.values()):
            if earlier.is_entered and earlier.statement() is None:
                self.close(earlier)
        if self._open.setdefault(block.site, block) is not block:
            raise self._ambiguous()
        block.is_entered = True
        _entered.set((*[outer for outer in _entered.get() if outer.is_open], block))

    def find(self, caller: FrameType, task: asyncio.Task[Any] | None) -> Block:
        """Return the block that this caller ends."""
        site, actor = _site(caller), task or threading.get_ident()
        if block := self._open.get(site):
            return block
        running = [block for block in list(self._open.values()) if block.is_open]
        if not running:
            raise RuntimeError(f"this thread or task has not entered the lock {self.label}")
        # A synchronous with statement always ends in its own frame, and pop_all() moves a block to another exit stack.
        movable = [block for block in running if block.task or not isinstance(block.site, FrameType)]
        alike = [block for block in movable if isinstance(block.site, _STACKS) == isinstance(site, _STACKS)]
        own = [block for block in movable if block.actor == actor]
        matching = [block for block in own if block in alike] or (alike + own) or running
        if len(matching) != 1:
            raise self._ambiguous()
        return matching[0]

    def close(self, block: Block) -> None:
        block.is_entered = False
        if self._open.get(block.site) is block:
            self._open.pop(block.site, None)
        block.site = block.anchor = block.task = block.actor = None

    def _ambiguous(self) -> RuntimeError:
        return RuntimeError(
            f"the blocks that share the lock {self.label} cannot be told apart; "
            "use a with statement, acquire(), or a Lock object for each block"
        )


async def continue_block(body: Callable[[], Awaitable[object]]) -> object:
    """Make this task the body of the innermost block of its creator, which must await it."""
    _entered.get()[-1].anchor = sys._getframe()
    return await body()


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
        if isinstance(delegate, _STACKS):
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
