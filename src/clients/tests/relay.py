"""A TCP proxy whose connections can fall silent or end."""

from __future__ import annotations

import contextlib
import socket
import socketserver
import threading
import time


class Relay(socketserver.ThreadingTCPServer):
    """Forwards to a port on loopback."""

    daemon_threads = True
    request_queue_size = 64

    def __init__(self, target_port: int) -> None:
        super().__init__(("127.0.0.1", 0), _Handler)
        self.port = self.server_address[1]
        self.url = f"http://127.0.0.1:{self.port}"
        self.target_port = target_port
        self.buffers_streams = False
        self.latency = 0.0
        self.live: set[socket.socket] = set()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def forget(self) -> None:
        """Silence the open connections, as a firewall does that has lost its state."""
        self.live.clear()

    def cut(self) -> None:
        """End the open connections with a FIN to both sides, as the death of a proxy does."""
        for end in list(self.live):
            self.live.discard(end)
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def server_close(self) -> None:
        self.shutdown()
        super().server_close()


class _Handler(socketserver.BaseRequestHandler):
    server: Relay

    def handle(self) -> None:
        with contextlib.suppress(OSError), socket.create_connection(("127.0.0.1", self.server.target_port)) as target:
            self.server.live.update((self.request, target))
            threading.Thread(target=self._copy, args=(target, self.request), daemon=True).start()
            self._copy(self.request, target)

    def _copy(self, source: socket.socket, target: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while data := source.recv(65536):
                if self.server.buffers_streams and b"text/event-stream" in data:
                    return
                if target is self.request:
                    time.sleep(self.server.latency)
                if source in self.server.live:
                    target.sendall(data)
        if source in self.server.live:
            with contextlib.suppress(OSError):
                target.shutdown(socket.SHUT_RDWR)
