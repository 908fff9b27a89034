"""How long the client may rely on its lease."""

from __future__ import annotations

import threading
from typing import NamedTuple

from ._support import SAFETY_MARGIN, Deadline

TRUSTED_SHARE_OF_GRACE = 0.9


class Resumption(NamedTuple):
    """The first event of a stream: the lease's outstanding promise, and the last one heard before it was opened."""

    promise: int
    heard_before: int


class Validity:
    """Counts from the time at which the last successful request was sent. Thread-safe.

    A server that stops in an orderly way promises to keep the lease for a grace time after each renewal. It returns to
    the TTL when the client reports that it has given the promise up, so the client must shorten its own time first.

    Attributes:
        heard: The number of the latest promise that was announced.
        given_up: The highest number of a promise on which the client will never rely again.
    """

    def __init__(self, ttl: float) -> None:
        self.end = Deadline(0)
        self.heard = self.given_up = 0
        self._ttl = ttl
        self._usual = self._trusted = ttl * (1 - SAFETY_MARGIN)
        self._renewed = Deadline(-ttl)
        self._mutex = threading.RLock()

    def is_promised(self) -> bool:
        return self.heard > self.given_up

    def excuses_outage(self) -> bool:
        """Return whether a promise still lasts, so that an absent server is not worth a warning."""
        return self.is_promised() and not self.end.passed()

    def is_fresh(self) -> bool:
        return not self._renewed.plus(self._ttl / 3).passed()

    def renew(self, sent: Deadline) -> None:
        with self._mutex:
            self._renewed = self._renewed.or_later(sent)
            self.end = self.end.or_later(sent.plus(self._trusted))

    def promise(self, number: int, grace: float) -> None:
        with self._mutex:
            if number > max(self.heard, self.given_up):
                self.heard = number
                self._trusted = max(self._usual, grace * TRUSTED_SHARE_OF_GRACE)
                self.renew(self._renewed)

    def give_up(self, resumption: Resumption, sent: Deadline) -> None:
        """Return to the TTL, given a successful renewal that was sent after a stream, which is still open, resumed."""
        with self._mutex:
            number = max(resumption)
            if number > self.given_up and number >= self.heard and not sent.plus(self._ttl / 3).passed():
                self._trusted = self._usual
                self.end = sent.plus(self._usual)
                self.given_up = number
