"""The event stream of a lease. Its connection also shows the server that this process lives."""

from __future__ import annotations

import contextlib
import os
import socket
import struct
from collections.abc import Callable, Iterator
from urllib.parse import quote

from ._connection import MAX_HEAD_BYTES, Connection
from ._http import Json, Transport, parse
from ._support import Deadline

CHECK_INTERVAL = 0.25
# The server sends a heartbeat at least every 15 seconds.
MAX_SILENCE = 20.0


def read_events(
    transport: Transport,
    secret: str,
    attachment: int | None,
    is_wanted: Callable[[], bool],
    on_event: Callable[[str, Json], None],
) -> None:
    """Report the kind and the data of each event. The kind of a heartbeat is empty.

    Raises:
        OSError: The stream is refused, has failed or is no longer wanted, or requests have moved to another server.
    """
    server, failovers = transport.server, transport.failovers
    with server.connect(transport.timeout) as stream, _closed_only_by_reset(stream):

        def receive(size: int) -> bytes:
            silence = Deadline(MAX_SILENCE)
            while is_wanted() and failovers == transport.failovers and not silence.passed():
                with contextlib.suppress(socket.timeout):
                    return stream.recv(size)
            raise OSError("the stream was given up")

        path = "/events?renew=false"
        if attachment and os.name == "posix":
            host, port = stream.getsockname()[:2]
            path += "&attach=" + quote(f"{attachment}@{host}:{port}")
        stream.settimeout(CHECK_INTERVAL)
        connection = Connection(stream, receive)
        status = connection.request(server.message("GET", path, transport.headers(secret)))
        if status != 200:
            raise OSError(f"status {status}")
        rest = b""
        for piece in connection.pieces():
            *complete, rest = (rest + piece).split(b"\n\n")
            if len(rest) > MAX_HEAD_BYTES:
                raise OSError("an event is too long")
            for event in complete:
                fields = {name: value for name, _, value in (line.partition(b": ") for line in event.split(b"\n"))}
                on_event(fields.get(b"event", b"").decode(), parse(fields.get(b"data", b"")) or {})


@contextlib.contextmanager
def _closed_only_by_reset(stream: socket.socket) -> Iterator[None]:
    """Keep the promise that only the end of the process closes the connection in an orderly way.

    The second descriptor keeps it open if the interpreter closes the socket object while it shuts down. A forked
    child inherits that descriptor, so the server does not take the parent's end for the end of the work.
    """
    if os.name != "posix":
        yield
        return
    descriptor = os.dup(stream.fileno())
    try:
        yield
    except GeneratorExit:
        # The interpreter is discarding this thread, in a forked child or at exit. Leave the connection as it is.
        raise
    except BaseException:
        _reset(stream, descriptor)
        raise
    _reset(stream, descriptor)


def _reset(stream: socket.socket, descriptor: int) -> None:
    with contextlib.suppress(OSError):  # Some systems refuse options for a connection that has already ended.
        stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    os.close(descriptor)
