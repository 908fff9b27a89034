"""A proxy that plays a restarting server: the scenario writes its event stream."""

from __future__ import annotations

import json
import queue
import ssl

from proxy import Handler, Proxy, drop_request, respond
from service import TIMEOUT, eventually


class Promiser(Proxy):
    """The real server behind it gets a long TTL, so only the client decides when a lock is lost.

    Attributes:
        outstanding: The promise with which a new stream resumes; None refuses new streams.
        given_up: The header Flom-Promise of each renewal that has arrived.
        retired: The numbers of the requests that are refused as retired.
    """

    def __init__(self, target_port: int, tls: ssl.SSLContext | None = None) -> None:
        super().__init__(target_port, tls)
        self.RequestHandlerClass = _Handler
        self.outstanding: int | None = 0
        self.given_up: list[int] = []
        self.retired: set[str] = set()
        self.streams: list[queue.Queue[bytes]] = []

    def announce(self, promise: int, grace_ms: int = 300_000) -> None:
        """Send the notice, and end the stream."""
        self.end_stream(_event("promised", promise=promise, graceMs=grace_ms))

    def end_stream(self, *last: bytes) -> None:
        stream = eventually("a stream", lambda: self.streams)[-1]
        self.outstanding = None
        for chunk in (*last, b""):
            stream.put(chunk)

    def stop(self, promise: int, grace_ms: int = 300_000) -> None:
        self.always = drop_request
        self.announce(promise, grace_ms)

    def start(self, outstanding: int | None) -> None:
        self.always, self.outstanding = None, outstanding

    def await_renewals(self, count: int) -> None:
        total = len(self.given_up) + count
        eventually("renewals", lambda: len(self.given_up) >= total)


def _event(kind: str, **data: int) -> bytes:
    return f"event: {kind}\ndata: {json.dumps(data)}\n\n".encode()


class _Handler(Handler):
    server: Promiser

    def read_body(self) -> bytes:
        body = super().read_body()
        if self.path.endswith("/lease") and self.command == "PUT":
            self.server.given_up.append(int(self.headers["Flom-Promise"]))
        elif self.path.endswith("/lease"):
            body = json.dumps({**json.loads(body), "ttl": "10m"}).encode()
            self.headers.replace_header("Content-Length", str(len(body)))
        elif self.command == "PUT" and self.path.rpartition("/")[2] in self.server.retired:
            problem = {"type": "urn:flomd:problem:not-ready", "reason": "retired"}
            self.server.once("acquire", respond(503, json.dumps(problem)))
        return body

    def do_GET(self) -> None:  # noqa: N802 (the base class prescribes this name)
        self.close_connection = True
        outstanding = self.server.outstanding
        if outstanding is None or "Flom-Promise" not in self.headers:
            return
        stream: queue.Queue[bytes] = queue.Queue()
        stream.put(_event("resumed", promise=outstanding))
        self.server.streams.append(stream)
        self.send_response_only(200)
        self.send_header("Transfer-Encoding", "chunked")
        self.end_headers()
        for _ in range(TIMEOUT):
            try:
                chunk = stream.get(timeout=2)
            except queue.Empty:
                chunk = b":\n\n"
            self.wfile.write(b"%x\r\n%s\r\n" % (len(chunk), chunk))
            if not chunk:
                return
