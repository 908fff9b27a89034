"""The settings of a client, which can travel to other processes."""

from __future__ import annotations

import functools
import os
from collections.abc import Callable
from typing import NamedTuple

from ._http import Server, Transport, servers_of
from ._outage import Outage
from ._service import DEFAULT_TTL, Service

# The longest time that one server may take to answer, before the next one is tried.
MAX_RESPONSE_TIME = 5.0
MAX_REMEMBERED_CLIENTS = 16


class Settings(NamedTuple):
    urls: list[str]
    ca_file: str | os.PathLike[str] | None
    token: str | Callable[[], str] | None
    ttl: float | None
    timeout: float
    search_time: float
    name: str | None
    stop_time: float
    crash_detection: bool
    max_outage_waiters: int | None


class Services:
    """Returns the state of a client in this process. A forked child must not use its parent's lease or sockets."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._identity = os.urandom(16)
        self._servers: list[Server] = servers_of(settings.urls, settings.ca_file)
        self._by_process: dict[int, Service] = {}

    def __call__(self) -> Service:
        pid, given = os.getpid(), self._settings
        if pid not in self._by_process:
            servers = self._servers or servers_of(given.urls, given.ca_file)
            response_time = min((given.ttl or DEFAULT_TTL) / 6, given.timeout, MAX_RESPONSE_TIME)
            transport = Transport(
                servers, given.token, response_time, Outage(given.max_outage_waiters), given.stop_time
            )
            service = Service(transport, given.ttl, given.timeout, given.search_time, given.name, given.crash_detection)
            self._by_process.setdefault(pid, service)
        return self._by_process[pid]

    def __getstate__(self) -> tuple[Settings, bytes]:
        return self._settings, self._identity

    def __setstate__(self, state: tuple[Settings, bytes]) -> None:
        self._settings, self._identity = state
        self._servers = []
        self._by_process = _services_of_copies(self._identity)


@functools.lru_cache(MAX_REMEMBERED_CLIENTS)
def _services_of_copies(identity: bytes) -> dict[int, Service]:
    """Let the copies of a client share one lease, because a process pool unpickles the client for each task."""
    return {}
