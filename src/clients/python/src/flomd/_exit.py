"""Gives undelivered releases a few more seconds when the interpreter exits, and then reports them."""

from __future__ import annotations

import atexit
import time
from collections import deque

from ._lease import Lease
from ._support import Deadline, log

EXIT_TIME = 5.0
CHECK_INTERVAL = 0.05
# Releases are delivered together, so the most recent ones stand for all.
MAX_WATCHED = 10

_watched: deque[tuple[Lease, int, str]] = deque(maxlen=MAX_WATCHED)


def await_at_exit(lease: Lease, number: int, label: str) -> None:
    """Watch a release that was left to a background thread."""
    _watched.append((lease, number, label))


def _undelivered() -> list[str]:
    return [
        label
        for lease, number, label in _watched.copy()
        if number in lease.orphans and not lease.is_over and not lease.transport.is_inherited()
    ]


@atexit.register
def _await_releases() -> None:
    end = Deadline(EXIT_TIME)
    while _undelivered() and not end.passed():
        time.sleep(CHECK_INTERVAL)
    if labels := _undelivered():
        log.warning(
            "no server has confirmed the release of %s; other clients may have to wait until the session expires",
            ", ".join(labels),
        )
