"""One HTTP/1.1 connection. http.client is not used, because its header parser lowers the lock rate by a quarter."""

from __future__ import annotations

import re
import socket
from collections.abc import Callable, Iterator

MAX_HEAD_BYTES = 1 << 16
# Enough for the list of a lease with the greatest number of requests.
MAX_BODY_BYTES = 16 << 20

_STATUS = re.compile(rb"http/1\.([01]) (\d{3})")
_LENGTH = re.compile(rb"\r\ncontent-length:[ \t]*(\d{1,10})")
_CHUNKED = re.compile(rb"\r\ntransfer-encoding:[^\r]*chunked")
_CLOSE = re.compile(rb"\r\nconnection:[^\r]*close")
_CHUNK_SIZE = re.compile(rb"[0-9a-fA-F]{1,8}")


class Connection:
    """Sends requests and reads their responses, one at a time. Every failure is an OSError."""

    def __init__(self, stream: socket.socket, receive: Callable[[int], bytes] | None = None) -> None:
        self.socket = stream
        self.reusable = False
        self._receive = receive or stream.recv
        self._buffer = b""
        self._head = b""

    def request(self, message: bytes) -> int:
        """Send a request, and return the status of its response."""
        self.socket.sendall(message)
        while True:
            self._head = self._until(b"\r\n\r\n").lower()
            status = _STATUS.match(self._head)
            if not status:
                raise OSError("the response is not HTTP")
            if int(status[2]) >= 200:
                self.reusable = status[1] == b"1" and not _CLOSE.search(self._head)
                return int(status[2])

    def body(self) -> bytes:
        if b"chunked" not in self._head and (length := _LENGTH.search(self._head)):
            content = self._take(int(length[1]))
        else:
            content = b""
            for piece in self.pieces():
                content += piece
                _limit(len(content), MAX_BODY_BYTES)
        self.reusable = self.reusable and not self._buffer
        return content

    def pieces(self) -> Iterator[bytes]:
        """Yield the body as it arrives."""
        if _CHUNKED.search(self._head):
            while size := self._chunk_size():
                yield self._take(size + 2)[:-2]
            while self._until(b"\r\n"):
                pass
        elif length := _LENGTH.search(self._head):
            yield self._take(int(length[1]))
        else:
            self.reusable = False
            yield self._take(len(self._buffer))
            while piece := self._receive(MAX_HEAD_BYTES):
                yield piece

    def _chunk_size(self) -> int:
        size = _CHUNK_SIZE.match(self._until(b"\r\n"))
        if not size:
            raise OSError("the response has an invalid chunk")
        return int(size[0], 16)

    def _until(self, delimiter: bytes) -> bytes:
        while delimiter not in self._buffer:
            _limit(len(self._buffer), MAX_HEAD_BYTES)
            self._fill()
        text, _, self._buffer = self._buffer.partition(delimiter)
        return text

    def _take(self, count: int) -> bytes:
        _limit(count, MAX_BODY_BYTES)
        while len(self._buffer) < count:
            self._fill()
        data, self._buffer = self._buffer[:count], self._buffer[count:]
        return data

    def _fill(self) -> None:
        data = self._receive(MAX_HEAD_BYTES)
        if not data:
            raise ConnectionError("the server closed the connection")
        self._buffer += data


def _limit(size: int, allowed: int) -> None:
    if size > allowed:
        raise OSError(f"the response has more than {allowed} bytes")
