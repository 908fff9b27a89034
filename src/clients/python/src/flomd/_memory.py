"""The part of the lease API that FakeClient supports, answered from memory."""

from __future__ import annotations

import math
import re
import threading
from collections.abc import Callable
from dataclasses import dataclass, field
from urllib.parse import quote

from ._errors import FlomdError, error_of
from ._http import Json, Server, Transport
from ._memory_jobs import MemoryJobs, invalid
from ._outage import Outage
from ._support import Deadline

MAX_REASON_LENGTH = 200

# The secret of a lease, and the number of a request in it.
Key = tuple[str, int]


@dataclass(eq=False)
class _Entry:
    """A request, which waits until it has a token."""

    names: list[str]
    client: str
    reason: str | None = None
    shared: bool = False
    owner: str = ""
    token: int = 0
    hold: float = math.inf
    end: Deadline = field(default_factory=lambda: Deadline(math.inf))

    def blocked_name(self, other: _Entry) -> str | None:
        if not self.token or (self.shared and other.shared):
            return None
        return next((name for own in self.names for name in other.names if _overlap(own, name)), None)


class MemoryTransport(Transport):
    """Keeps the client's requests by their keys, and the locks of other clients by their names."""

    def __init__(self, wake: Callable[[Key], object]) -> None:
        super().__init__([Server("http://memory.invalid", None)], None, 1, Outage(), 0)
        self._wake = wake
        self._entries: dict[Key | str, _Entry] = {}
        self.jobs = MemoryJobs()
        self._mutex = threading.RLock()
        self._client = ""
        self._secrets: dict[str, str] = {}
        self._last_token = 0

    def headers(self, secret: str, promise: int | None) -> str:
        raise OSError("a table in memory has no event stream")

    def has_caused(self, error: Exception) -> bool:
        return isinstance(error, FlomdError)

    def send(self, method: str, path: str, secret: str, parameters: Json | None, *_: object, **__: object) -> Json:
        if self.is_inherited():
            raise NotImplementedError("a FakeClient cannot share its locks with another process")
        given = parameters or {}
        with self._mutex:
            self._advance()
            if path == "/holder":
                return {"holder": self._holder(self._entry_of(given))}
            if path.startswith("/job/"):
                return self._tell_job(path.removeprefix("/job/"), given)
            if method == "POST":
                # The table has one lease for each TTL, so a new one makes the previous one expire.
                self._expire(self._secrets.get(given["ttl"]))
                self._client, self._secrets[given["ttl"]] = given["name"], secret
            elif secret not in self._secrets.values():
                raise error_of({"type": "lease-over", "detail": "the lease has expired"})
            if not path and method == "DELETE":
                self._expire(secret)
            if not path:
                own = {key[1]: entry for key, entry in self._entries.items() if key[0] == secret}
                held = [number for number, entry in own.items() if entry.token]
                return {"held": held, "waiting": list(own.keys() - held)}
            key = secret, int(path.rpartition("/")[2])
            if method == "PUT":
                return self._acquire(key, given)
            self._entries.pop(key, None)
            self._advance()
            return {"state": "free"}

    def occupy(self, text: str, client: str, reason: str | None) -> None:
        with self._mutex:
            self._advance()
            entry = _Entry([_name_of(text)], client, reason, token=1)
            if self._blockers(entry):
                raise self._refusal(entry, "busy")
            self._entries[entry.names[0]] = entry

    def vacate(self, text: str) -> None:
        with self._mutex:
            if not self._entries.pop(_name_of(text), None):
                raise ValueError(f"the lock {text!r} was not made busy")
            self._advance()

    def revoke(self, text: str) -> list[Key]:
        with self._mutex:
            held = [key for key, entry in self._entries.items() if entry.token and _name_of(text) in entry.names]
            keys = [key for key in held if isinstance(key, tuple)]
            if not keys:
                raise ValueError(f"this client does not hold the lock {text!r}")
            for key in keys:
                del self._entries[key]
            return keys

    def next_period(self) -> None:
        with self._mutex:
            self.jobs.period += 1

    def reset(self) -> None:
        with self._mutex:
            self._advance()
            self.jobs.reset()

    def outcomes(self, text: str) -> list[str]:
        with self._mutex:
            self._advance()
            return self.jobs.outcomes(_name_of(text))

    def _expire(self, secret: str | None) -> None:
        self._entries = {key: entry for key, entry in self._entries.items() if key[0] != secret}

    def _tell_job(self, step: str, given: Json) -> Json:
        name = _name_of(given["resource"])
        lock = next((entry for entry in self._entries.values() if entry.token and name in entry.names), None)
        return self.jobs.answer(step, name, given, lambda: lock in self._entries.values())

    def _acquire(self, key: Key, given: Json) -> Json:
        if _seconds(given.get("hold")) <= 0:
            raise invalid("hold", given["hold"], "at least 1ms")
        if key not in self._entries:
            self._entries[key] = self._entry_of(given)
            self._advance()
        entry = self._entries[key]
        if entry.token:
            entry.end = entry.end.or_later(Deadline(_seconds(given.get("hold"))))
            return {"state": "held", "token": entry.token}
        if entry.end.passed():
            reason = "busy" if given.get("wait") == "0ms" else "timed-out"
        elif self._waits_for(entry, entry, set()):
            reason = "deadlock"
        else:
            return {"state": "waiting", "holder": self._holder(entry)}
        del self._entries[key]
        raise self._refusal(entry, reason)

    def _entry_of(self, given: Json) -> _Entry:
        if given["kind"] != "lock" or "keep" in given or given.get("priority"):
            raise NotImplementedError("a FakeClient has no semaphores, pools, keep times or priorities; use a server")
        if "reason" in given and (not str(given["reason"]).strip() or len(str(given["reason"])) > MAX_REASON_LENGTH):
            raise invalid("reason", given["reason"], f"1 to {MAX_REASON_LENGTH} characters")
        names = [_name_of(text) for text in given["resource"]]
        entry = _Entry(names, self._client, given.get("reason"), given["mode"] == "PR", given.get("owner", ""))
        entry.hold, entry.end = _seconds(given.get("hold")), Deadline(_seconds(given.get("wait")))
        return entry

    def _advance(self) -> None:
        """End the locks whose hold time is over, and grant what is free in the order of the requests."""
        self._entries = {key: entry for key, entry in self._entries.items() if not (entry.token and entry.end.passed())}
        for key, entry in self._entries.items():
            if isinstance(key, tuple) and not entry.token and not self._blockers(entry):
                self._last_token += 1
                entry.token, entry.end = self._last_token, Deadline(entry.hold)
                self._wake(key)

    def _blockers(self, entry: _Entry) -> list[_Entry]:
        return [other for other in self._entries.values() if other.blocked_name(entry)]

    def _waits_for(self, waiter: _Entry, target: _Entry, seen: set[_Entry]) -> bool:
        seen.add(waiter)
        blocks = tuple(f"{holder.owner}:" for holder in self._blockers(waiter))
        nested = [entry for entry in self._entries.values() if not entry.token and entry.owner.startswith(blocks)]
        return target in nested or any(entry not in seen and self._waits_for(entry, target, seen) for entry in nested)

    def _holder(self, entry: _Entry) -> Json | None:
        for other in self._blockers(entry):
            holder = {"resource": other.blocked_name(entry), "client": other.client}
            return {**holder, "reason": other.reason} if other.reason else holder
        return None

    def _refusal(self, entry: _Entry, reason: str) -> FlomdError:
        detail = f"the request was refused ({reason})"
        return error_of({"type": "busy", "reason": reason, "detail": detail, "holder": self._holder(entry)})


def _name_of(text: str) -> str:
    if not text:
        raise error_of({"type": "bad-parameter", "parameter": "resource", "detail": "a name must not be empty"})
    if re.fullmatch(r"[A-Za-z][A-Za-z0-9]*|(/[^/\\\x00-\x1f]+)+", text):
        return text
    return "/" + re.sub(r"[%/\\\x00-\x1f]", lambda match: quote(match[0], safe=""), text)


def _overlap(one: str, other: str) -> bool:
    return f"{one}/".startswith(f"{other}/") or f"{other}/".startswith(f"{one}/")


def _seconds(duration: str | None) -> float:
    return math.inf if duration is None or duration == "forever" else int(duration.removesuffix("ms")) / 1000
