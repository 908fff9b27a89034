"""Makes sure that a decorated function does its work while the lock is held."""

from __future__ import annotations

import inspect


def is_async(function: object) -> bool:
    """Return whether this is a coroutine function. Raise TypeError for a generator function."""
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise TypeError("a generator runs after its call has returned; use a with statement inside it")
    return inspect.iscoroutinefunction(function)


def require_eager(result: object) -> object:
    """Refuse a result whose work would run after the release, such as a coroutine behind another decorator."""
    work = getattr(result, "gen", None) if type(result).__module__ == "contextlib" else result
    if inspect.iscoroutine(work):
        work.close()
    elif not (inspect.isgenerator(work) or inspect.isasyncgen(work)):
        return result
    raise TypeError(
        f"the function returned a {type(work).__name__}, which would run without the lock; "
        "put the lock's decorator directly above 'async def', or use a with statement inside the function"
    )
