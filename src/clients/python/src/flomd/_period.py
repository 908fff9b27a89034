"""Reads periods as the server does, so that a call can end its wait in time and FakeClient can refuse a mistake."""

from __future__ import annotations

import datetime
import math
import re
from collections.abc import Callable
from typing import NamedTuple

from ._cron import matches, minutes_of, usual_spelling
from ._http import Json
from ._support import Deadline

# The server counts a call for a moment this much later, because schedulers can fire early.
EARLY_TIME = 5
# A scheduler drops the next period's trigger if the previous call has not returned by then.
TRIGGER_MARGIN = 2
# A client looks this many minutes ahead for the next time of an expression, which covers its search for a server.
LOOKAHEAD_MINUTES = 10
SHORTEST_INFREQUENT_MINUTES = 5

_HOUR = 60
_DAY = 24 * _HOUR
_WEEK = 7 * _DAY
_MONTH = 31 * _DAY
_FIRST_MONDAY = 4 * _DAY
_WORDS = {"minute": 1, "hour": _HOUR, "day": _DAY, "week": _WEEK, "month": _MONTH}
_ADVERBS = {"minutely": 1, "hourly": _HOUR, "daily": _DAY, "weekly": _WEEK, "monthly": _MONTH}
_NICKNAMES = {"@hourly": "hour", "@daily": "day", "@midnight": "day", "@weekly": "week@sun", "@monthly": "month"}
_WEEKDAYS = ("monday", "tuesday", "wednesday", "thursday", "friday", "saturday", "sunday")


class Period(NamedTuple):
    """The length, and the time from the calendar's boundary to the beginning, in minutes. A month has 31 days."""

    minutes: int
    shift: int

    def end_of(self, minute: int) -> int:
        shifted = minute - self.shift
        if self.minutes != _MONTH:
            return minute - (shifted - _FIRST_MONDAY) % self.minutes + self.minutes
        epoch = datetime.date(1970, 1, 1)
        first = (epoch + datetime.timedelta(shifted // _DAY)).replace(day=1)
        return ((first + datetime.timedelta(31)).replace(day=1) - epoch).days * _DAY + self.shift


def parse_period(text: str) -> Period | None:
    length, has_beginning, beginning = _NICKNAMES.get(text.lower(), text).partition("@")
    minutes = _length_of(length)
    shift = _shift_of(minutes, beginning) if has_beginning else 0
    if not 0 <= shift < min(minutes, 28 * _DAY):
        return None
    return Period(minutes, shift) if minutes > _DAY or (_HOUR if minutes < _HOUR else _DAY) % minutes == 0 else None


def is_frequent(text: str | None) -> bool:
    """Whether the runs follow each other so closely that the long lease of a dead holder would block the next ones."""
    if period := parse_period(text or ""):
        return period.minutes < SHORTEST_INFREQUENT_MINUTES
    usual = usual_spelling(text or "")
    minutes = minutes_of(usual) if usual else []
    return any(later - earlier < SHORTEST_INFREQUENT_MINUTES for earlier, later in zip(minutes, minutes[1:]))


def time_in_period(job: Json) -> Callable[[], float]:
    """Return a function that says for how many more seconds a call that begins now may wait."""
    period = parse_period(job["period"] or "")
    if not period:
        return Deadline(_time_until_next(job) - TRIGGER_MARGIN).remaining
    if job["runId"] is not None:
        return Deadline(period.minutes * 60 - TRIGGER_MARGIN).remaining
    began = datetime.datetime.fromisoformat(job["began"])
    # Periods of up to an hour are counted in UTC.
    now = (began.replace(tzinfo=datetime.timezone.utc) if period.minutes > _HOUR else began).timestamp()
    return Deadline(period.end_of(int(now + EARLY_TIME) // 60) * 60 - now - TRIGGER_MARGIN).remaining


def _time_until_next(job: Json) -> float:
    """Estimate when an expression is due again, until a server says so. This ignores a change of the clocks."""
    usual = usual_spelling(job["period"] or "")
    if not usual or job["runId"] is not None:
        return math.inf
    began = datetime.datetime.fromisoformat(job["began"])
    minute = (began + datetime.timedelta(seconds=EARLY_TIME)).replace(second=0, microsecond=0)
    times = (minute + datetime.timedelta(minutes=ahead + 1) for ahead in range(LOOKAHEAD_MINUTES))
    return next(((time - began).total_seconds() for time in times if matches(usual, time)), math.inf)


def _length_of(text: str) -> int:
    match = re.fullmatch(r"([0-9]{1,4}) ?(m|(?i:mins?|minutes?|h|hrs?|hours?|d|days?))", text)
    if not match:
        return _WORDS.get(text.lower()) or _ADVERBS.get(text.lower(), 0)
    minutes = int(match[1]) * {"m": 1, "h": _HOUR}.get(match[2][0].lower(), _DAY)
    return minutes if minutes <= _DAY else 0


def _shift_of(minutes: int, text: str) -> int:
    """Return a negative number if the text is invalid."""
    if minutes <= _DAY:
        return _time_of(text)
    day, has_time, rest = text.lower().partition(",")
    if minutes == _WEEK:
        days = next((index for index, name in enumerate(_WEEKDAYS) if len(day) >= 3 and name.startswith(day)), -1)
    else:
        days = int(day) - 1 if re.fullmatch("[0-9]{1,2}", day) else -1
    time = _time_of(rest) if has_time else 0
    return time if time < 0 else days * _DAY + time


def _time_of(text: str) -> int:
    match = re.fullmatch("([01]?[0-9]|2[0-3])?:([0-5][0-9])", text)
    return int(match[1] or 0) * _HOUR + int(match[2]) if match else -1
