"""The event stream of a lease. Its connection also shows the server that this process lives."""

from __future__ import annotations

import contextlib
import os
import select
import socket
import struct
import time
import weakref
from collections.abc import Callable, Iterator
from urllib.parse import quote

from ._connection import MAX_HEAD_BYTES, Connection
from ._http import Json, Transport, parse
from ._support import Deadline

CHECK_INTERVAL = 0.25
# The server sends a heartbeat at least every 15 seconds.
MAX_SILENCE = 20.0
# How often, and for how long each time, another thread lets the reader work on events that have arrived.
CATCH_UP_TURNS = 40
CATCH_UP_PAUSE = 0.005

_not_inherited: weakref.WeakSet[socket.socket] = weakref.WeakSet()


class EventStream:
    """One thread reads the stream, and others can wait until it has dealt with what has arrived."""

    def __init__(self, transport: Transport, is_wanted: Callable[[], bool]) -> None:
        self._transport = transport
        self._is_wanted = is_wanted
        self._socket: socket.socket | None = None
        self._is_busy = False

    def read(self, headers: str, attachment: int | None, on_event: Callable[[str, Json], None]) -> None:
        """Report the kind and the data of each event. The kind of a heartbeat is empty.

        Raises:
            OSError: The stream is refused, has failed or is no longer wanted, or requests have moved to another server.
        """
        server, failovers = self._transport.server, self._transport.failovers
        with server.connect(self._transport.timeout) as stream, _closed_only_by_reset(stream, attachment is not None):
            path = "/events?renew=false"
            if os.name == "posix":
                host, port = stream.getsockname()[:2]
                if attachment:
                    path += "&attach=" + quote(f"{attachment}@{host}:{port}")
                else:
                    headers += f"Flom-Watch: {host}:{port}\r\n"
            stream.settimeout(CHECK_INTERVAL)
            connection = Connection(stream, lambda size: self._receive(stream, size, failovers))
            status = connection.request(server.message("GET", path, headers))
            if status != 200:
                raise OSError(f"status {status}")
            self._socket = stream
            try:
                _split(connection.pieces(), on_event)
            finally:
                self._socket = None

    def catch_up(self) -> None:
        with contextlib.suppress(OSError, ValueError):  # The reader may close the socket at any time.
            for _ in range(CATCH_UP_TURNS):
                stream = self._socket
                if not stream or not (_is_readable(stream, 0) or self._is_busy):
                    return
                time.sleep(CATCH_UP_PAUSE)

    def _receive(self, stream: socket.socket, size: int, failovers: int) -> bytes:
        silence = Deadline(MAX_SILENCE)
        while self._is_wanted():
            self._is_busy = False
            # A failed request alone is no reason to leave, because the server may be about to send its promise.
            is_stale = self._transport.recovered > failovers or silence.passed()
            if _is_readable(stream, 0 if is_stale else CHECK_INTERVAL) and self._is_wanted():
                self._is_busy = True
                with contextlib.suppress(socket.timeout):
                    return stream.recv(size)
            elif is_stale:
                break
        raise OSError("the stream was given up")


def _split(pieces: Iterator[bytes], on_event: Callable[[str, Json], None]) -> None:
    rest = b""
    for piece in pieces:
        *complete, rest = (rest + piece).split(b"\n\n")
        if len(rest) > MAX_HEAD_BYTES:
            raise OSError("an event is too long")
        for event in complete:
            fields = {name: value for name, _, value in (line.partition(b": ") for line in event.split(b"\n"))}
            on_event(fields.get(b"event", b"").decode(), parse(fields.get(b"data", b"")) or {})


def _is_readable(stream: socket.socket, timeout: float) -> bool:
    """Prefer poll(), because select() refuses descriptors above 1023."""
    if not hasattr(select, "poll"):
        return bool(select.select([stream], [], [], timeout)[0])
    poll = select.poll()
    poll.register(stream, select.POLLIN)
    return bool(poll.poll(timeout * 1000))


@contextlib.contextmanager
def _closed_only_by_reset(stream: socket.socket, is_attached: bool) -> Iterator[None]:
    """Keep the promise that only the end of the process closes the connection in an orderly way.

    An attached stream has a second descriptor, which keeps it open if the interpreter closes the socket object while
    it shuts down. A forked child inherits that descriptor, so the server does not take the parent's end for the end of
    the work. Any other stream stands only for the waiters of this process, so a child closes its copy.
    """
    if os.name != "posix":
        yield
        return
    descriptor, pid = os.dup(stream.fileno()) if is_attached else None, os.getpid()
    if not is_attached:
        _not_inherited.add(stream)
    try:
        yield
    except GeneratorExit:
        # The interpreter is discarding this thread, in a forked child or at exit. Leave the connection as it is.
        raise
    except BaseException:
        if os.getpid() == pid:
            _reset(stream, descriptor)
        raise
    _reset(stream, descriptor)


def _reset(stream: socket.socket, descriptor: int | None) -> None:
    with contextlib.suppress(OSError):  # Some systems refuse options for a connection that has already ended.
        stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    if descriptor is not None:
        os.close(descriptor)


def _close_in_child() -> None:
    for stream in list(_not_inherited):
        with contextlib.suppress(OSError):
            stream.close()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_close_in_child)
