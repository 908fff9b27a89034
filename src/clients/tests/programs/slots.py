"""Checks during an outage that the only slot is free after an exception at any call, and in a forked child."""

from __future__ import annotations

import contextlib
import itertools
import os
import sys
import threading

import flomd


class TimeLimitError(Exception):
    """Stands for the exception of a signal handler."""


def is_surplus(client: flomd.Client) -> bool:
    try:
        client.lock("/slot", wait=0).acquire()
    except flomd.UnavailableError as error:
        return "max_outage_waiters" in str(error)
    raise AssertionError("a server has answered")


def interrupt(client: flomd.Client, position: int) -> bool:
    """Raise an exception at this function call or return. Return false if the acquisition has fewer."""
    events = itertools.count()

    def strike(frame: object, event: str, argument: object) -> None:
        if event in ("call", "c_return") and next(events) == position:
            raise TimeLimitError

    with contextlib.suppress(TimeLimitError):
        sys.setprofile(strike)
        is_surplus(client)
        sys.setprofile(None)
    return next(events) > position


def token() -> str:
    if threading.current_thread() is not threading.main_thread():
        occupied.set()
        threading.Event().wait()
    return "token"


occupied = threading.Event()
# With this timeout, each call makes one attempt.
hasty = flomd.Client(token=token, timeout=1e-6, max_outage_waiters=1)
assert not is_surplus(hasty)
step = 0
while interrupt(hasty, step):
    assert not is_surplus(hasty), step
    step += 1

threading.Thread(target=is_surplus, args=(hasty,), daemon=True).start()
occupied.wait()
assert is_surplus(hasty)
if os.fork() == 0:
    os._exit(is_surplus(hasty) or is_surplus(hasty))
assert os.wait()[1] == 0
