"""What a client needs for a cron expression. The server names its runs, with the offsets of the client's zone."""

from __future__ import annotations

import datetime
import re

_WEEK = 7 * 86_400
# The server looks for the latest scheduled time and the coming ones, each of which can be a year away.
_REACH = 54 * _WEEK
_MAX_LENGTH = 200
_RANGES = ((0, 59), (0, 23), (1, 31), (1, 12), (0, 7))
_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_WEEKDAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")


def is_expression(period: str | None) -> bool:
    return period is not None and ("*" in period or len(period.split()) > 2)


def offsets_around(now: float, zone: datetime.tzinfo | None) -> str:
    """List the time a year ago, and each change of the zone's offset until a year ahead."""

    def local(second: int) -> datetime.datetime:
        return datetime.datetime.fromtimestamp(second, datetime.timezone.utc).astimezone(zone)

    start = int(now) - _REACH
    times = [local(start)]
    for week in range(start, start + 2 * _REACH, _WEEK):
        before, after, offset = week, week + _WEEK, times[-1].utcoffset()
        if local(after).utcoffset() != offset:
            while after - before > 1:
                middle = (before + after) // 2
                before, after = (middle, after) if local(middle).utcoffset() == offset else (before, middle)
            times.append(local(after))
    return ",".join(time.isoformat() for time in times)


def usual_spelling(expression: str) -> str | None:
    """Spell an expression as the server does. Return None if a field is invalid."""
    fields = expression.lower().split()
    if len(fields) != len(_RANGES) or len(expression) > _MAX_LENGTH:
        return None
    fields[3] = _with_numbers(fields[3], _MONTHS)
    fields[4] = re.sub("(?<![^,])7(?![^,-])", "0", _with_numbers(fields[4], _WEEKDAYS))
    fields = [re.sub("(?<![0-9])0+(?=[0-9])", "", field) for field in fields]
    is_valid = all(_is_valid(item, *_RANGES[index]) for index, field in enumerate(fields) for item in field.split(","))
    return " ".join(fields) if is_valid else None


def matches(usual: str, time: datetime.datetime) -> bool:
    """Return whether an expression in its usual spelling names this local time."""
    fields = usual.split()

    def has(index: int, value: int) -> bool:
        return any(value in _values_of(item, *_RANGES[index]) for item in fields[index].split(","))

    days = has(2, time.day), has(4, time.isoweekday()) or has(4, time.isoweekday() % 7)
    is_day = all(days) if "*" in (fields[2][0], fields[4][0]) else any(days)
    return has(0, time.minute) and has(1, time.hour) and has(3, time.month) and is_day


def minutes_of(usual: str) -> list[int]:
    """Return the ascending minutes of an expression in its usual spelling."""
    return sorted({minute for item in usual.split()[0].split(",") for minute in _values_of(item, *_RANGES[0])})


def _values_of(item: str, low: int, high: int) -> range:
    span, _, step = item.partition("/")
    bounds = [low, high] if span == "*" else [int(bound) for bound in span.split("-")]
    return range(bounds[0], bounds[-1] + 1, int(step or 1))


def _with_numbers(field: str, names: tuple[str, ...]) -> str:
    return re.sub(
        "(?<![^,-])[a-z]+(?![^,/-])", lambda name: str(names.index(name[0]) + 1) if name[0] in names else name[0], field
    )


def _is_valid(item: str, low: int, high: int) -> bool:
    match = re.fullmatch(r"([0-9]{1,2})|(?:\*|([0-9]{1,2})-([0-9]{1,2}))(?:/[1-9][0-9]?)?", item)
    values = [low, *(int(group) for group in match.groups() if group), high] if match else []
    return bool(match) and values == sorted(values)
