"""Tells whether a ``with`` statement is still running.

A signal handler, such as that of a time limit, can raise an exception before the first line of ``__exit__``, where no
``try`` can catch it. However, a statement looks up ``__exit__`` before it calls ``__enter__``, and drops the result
when it ends in any way. Each lookup returns a new object, and a weak reference to that stands for the statement.
"""

from __future__ import annotations

import functools
import threading
import weakref
from collections.abc import Callable
from typing import Any, TypeVar, cast

F = TypeVar("F", bound=Callable[..., Any])
# Returns None once the statement has ended.
Statement = Callable[[], object]

_latest = threading.local()


class _Exit:
    def __init__(self, function: Callable[..., object]) -> None:
        self._function = function

    def __get__(self, manager: object, kind: object = None) -> Callable[..., object]:
        if manager is None:
            return self._function
        bound = functools.partial(self._function, manager)
        _latest.exit = weakref.ref(bound)
        return bound


def tracks_statements(exit_method: F) -> F:
    return cast(F, _Exit(exit_method))


def unknown_statement() -> object:
    return True


def beginning_statement(manager: object) -> Statement:
    """Return the statement that is calling ``__enter__`` of this context manager."""
    reference = vars(_latest).pop("exit", None)
    bound = reference and reference()
    return cast(Statement, reference) if bound and bound.args[0] is manager else unknown_statement
