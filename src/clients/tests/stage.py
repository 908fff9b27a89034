"""What a scenario works with: the service, proxies, and programs that use a library."""

from __future__ import annotations

import contextlib
import json
import os
import queue
import signal
import socket
import ssl
import subprocess
import sys
import threading
from collections.abc import Callable, Sequence
from pathlib import Path
from typing import IO, NamedTuple

from proxy import Proxy
from service import CLIENT_TOKEN, CLIENTS, TIMEOUT, Json, Rival, Service

PROGRAMS = CLIENTS / "tests" / "programs"
# -S hides all installed packages, because the library must not need any.
PYTHON = (sys.executable, "-S")
DRIVERS = {
    "python": [*PYTHON, str(PROGRAMS / "driver.py"), "sync"],
    "asyncio": [*PYTHON, str(PROGRAMS / "driver.py"), "asyncio"],
    "node": ["node", str(PROGRAMS / "driver.mjs")],
}
# Long enough for a busy machine: the holder must notice a loss a fifth of this time before the server does.
SHORT_TTL_MS = 8000


class Scenario(NamedTuple):
    run: Callable[[Stage], None]
    clients: Sequence[str]
    alone: bool


SCENARIOS: list[Scenario] = []


def scenario(*clients: str, alone: bool = False) -> Callable[[Callable[[Stage], None]], None]:
    """Add a function to the list of scenarios, for the given clients.

    The default omits asyncio, which differs from python only in how a block begins and ends. A scenario that
    needs all processors, or a prompt answer, runs alone, after the others.
    """
    return lambda run: SCENARIOS.append(Scenario(run, clients or ("python", "node"), alone))


def environment(**variables: str) -> dict[str, str]:
    """Return the environment of a program that uses the libraries from the sources."""
    return {
        **{name: value for name, value in os.environ.items() if not name.startswith(("FLOM_", "NODE_"))},
        "PYTHONPATH": str(CLIENTS / "python" / "src"),
        "FLOM_TOKEN": CLIENT_TOKEN,
        **variables,
    }


class Program:
    """A process that reads commands and writes events, each as one line of JSON."""

    def __init__(self, command: Sequence[str], variables: dict[str, str]) -> None:
        pipe = subprocess.PIPE
        self.process = subprocess.Popen(
            command, env=variables, stdin=pipe, stdout=pipe, stderr=pipe, text=True, start_new_session=True
        )
        self.output: list[str] = []
        self._events: queue.Queue[Json] = queue.Queue()
        self._writing = threading.Lock()
        self._readers = [
            threading.Thread(target=self._read, args=(stream,), daemon=True)
            for stream in (self.process.stdout, self.process.stderr)
        ]
        for reader in self._readers:
            reader.start()

    def _read(self, stream: IO[str]) -> None:
        for line in stream:
            self.output.append(line)
            if stream is self.process.stdout:
                self._events.put(json.loads(line))
        if stream is self.process.stdout:
            self._events.put({"event": "exit"})

    def send(self, command: str, **arguments: object) -> None:
        self.write(json.dumps({"command": command, **arguments}))

    def write(self, line: str) -> None:
        assert self.process.stdin
        with self._writing:
            print(line, file=self.process.stdin, flush=True)

    def next_event(self) -> Json:
        return self._events.get()

    def expect(self, name: str, timeout: float = TIMEOUT, /, **members: object) -> Json:
        """Return the next event, which must have this name and these members."""
        event = self._events.get(timeout=timeout)
        expected = {"event": name, **members}
        assert {key: event.get(key) for key in expected} == expected, f"expected {expected}, got {event}"
        return event

    def request(self, resource: object, **options: object) -> None:
        self.send("lock", resource=resource, options=options)

    def enter(self, resource: object, **options: object) -> Json:
        self.request(resource, **options)
        return self.expect("held")

    def leave(self) -> None:
        self.send("leave")
        self.expect("left")

    def expect_loss(self, reason: str) -> Json:
        """Return the error at the end of the block, with the time of the notification before it."""
        notification = self.expect("lost", reason=reason)
        self.send("leave")
        return {**self.expect("error", type="LockLostError", reason=reason), "time": notification["time"]}

    def status(self, timeout: float = TIMEOUT) -> int:
        """Wait until the process and its children have ended, and return its exit status."""
        status = self.process.wait(timeout)
        for reader in self._readers:
            reader.join(TIMEOUT)
        return status

    def kill(self) -> None:
        if self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
        self.status()


class Stage(contextlib.ExitStack):
    """One run of a scenario with one client. ``name`` is a lock that no other run uses."""

    def __init__(self, service: Service, client: str, name: str, folder: Path) -> None:
        super().__init__()
        self.service = service
        self.client = client
        self.name = name
        self.folder = folder
        self.programs: list[Program] = []
        self.proxies: list[Proxy] = []
        self.proxy = self.new_proxy()

    def new_proxy(self, tls: ssl.SSLContext | None = None) -> Proxy:
        proxy = self.enter_context(Proxy(self.service.port, tls))
        self.callback(proxy.shutdown)
        self.proxies.append(proxy)
        return proxy

    def new_service(self, *options: str) -> Service:
        """Start a separate server, for a scenario that needs other settings."""
        service = Service(self.service.jar, self.folder, *options)
        self.callback(service.kill)
        service.await_ready()
        return service

    def new_tls(self, address: str = "IP:127.0.0.1") -> ssl.SSLContext:
        """Return the context of a server whose certificate was issued by ca.pem in the stage's folder."""

        def certificate(name: str, *options: str) -> None:
            key = ("-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-keyout", f"{name}.key")
            command = ("openssl", "req", "-x509", *key, "-subj", f"/CN={name}", "-out", f"{name}.pem", *options)
            subprocess.run(command, cwd=self.folder, check=True, capture_output=True)

        if not (self.folder / "ca.pem").exists():
            certificate("ca", "-addext", "keyUsage=keyCertSign")
        extensions = ("-addext", f"subjectAltName={address}", "-addext", "basicConstraints=CA:FALSE")
        certificate("server", "-CA", "ca.pem", "-CAkey", "ca.key", *extensions)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "server.pem", self.folder / "server.key")
        return tls

    def dead_url(self) -> str:
        """Return an address that refuses connections."""
        unused = self.enter_context(socket.socket())
        unused.bind(("127.0.0.1", 0))
        return f"http://127.0.0.1:{unused.getsockname()[1]}"

    def run(self, *command: str, **variables: str) -> Program:
        program = Program(command, environment(**{"FLOM_URL": self.proxy.url, **variables}))
        self.callback(program.kill)
        self.programs.append(program)
        return program

    def driver(self, **options: object) -> Program:
        """Start the client's driver with the options of a client, in the spelling of the Node library."""
        return self.run(*DRIVERS[self.client], json.dumps(options))

    def rival(self, **parameters: object) -> Rival:
        return Rival(self.service, self.name, **parameters)

    def is_free(self) -> bool:
        return not self.service.holders(self.name) and not self.service.waiters(self.name)

    def output(self) -> str:
        return "".join(line for program in self.programs for line in program.output)

    def verify(self) -> None:
        """Check what applies to every scenario."""
        for proxy in self.proxies:
            assert not any(proxy.pending.values()), f"faults were not applied: {proxy.pending}"
        for secret in {CLIENT_TOKEN, *(seen.secret for proxy in self.proxies for seen in proxy.seen)}:
            assert secret not in self.output(), "a secret appears in a log or an error"
