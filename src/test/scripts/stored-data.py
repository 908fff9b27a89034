#!/usr/bin/env python3
"""Runs a released flomd and saves what it stores, as src/test/resources/formats/README.md describes.

Usage: unshare -n src/test/scripts/stored-data.py COMMIT SAMPLE...

The release must have been built with earlier-release.sh. The ports are fixed, so the script needs a network namespace
of its own. It never replaces a sample.
"""

import base64
import json
import re
import socket
import subprocess
import sys
import tarfile
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from http.client import HTTPConnection
from pathlib import Path
from typing import Any
from xml.etree import ElementTree

ROOT = Path(__file__).resolve().parents[3]
SAMPLE = re.compile(r"(single|one|three)-(stopped|crashed)-(snapshot|log)")
JAVA = ["java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-jar"]
PORT, HTTP_PORT, NODE_PORT = 20521, 20531, 20541
LIMIT_SECONDS = 180
LONGEST_LIFESPAN_MILLIS = 2**31 - 1
LEASE = "sample-of-a-lease-0123456789abcdef"
LEASE_REQUESTS = [
    (1, "resource=/leased&ttl=24h"),
    (3, "resource=pool%5B5%5D&quantity=2"),
    (4, "resource=/kept&keep=7d"),
    (5, "resource=/why&priority=5&reason=demo+until+five"),
    (6, "resource=/pair/one&resource=/pair/two"),
    (7, "resource=cam1.cam2.cam3&quantity=2"),
    (8, f"resource=/leased/child&under={LEASE}"),
    (9, "resource=/downgraded"),
    (9, "resource=/downgraded&mode=PR"),
]


def wait_until(what: str, condition: Callable[[], bool], pause_seconds: float = 0.2) -> None:
    deadline = time.monotonic() + LIMIT_SECONDS
    while not condition():
        if time.monotonic() > deadline:
            raise TimeoutError(f"waited {LIMIT_SECONDS} seconds for {what}")
        time.sleep(pause_seconds)


def http(method: str, path: str, form: str = "", port: int = HTTP_PORT) -> dict[str, Any]:
    connection = HTTPConnection("127.0.0.1", port, timeout=LIMIT_SECONDS)
    connection.request(method, path, form, {"Flom-Lease": LEASE, "Content-Type": "application/x-www-form-urlencoded"})
    response = connection.getresponse()
    body = response.read()
    connection.close()
    if response.status >= 300:
        raise OSError(f"{method} {path} {form}: {response.status} {body!r}")
    return dict(json.loads(body or "{}"))


def is_ready(port: int) -> bool:
    try:
        return bool(http("GET", "/actuator/health/readiness", port=port)["status"] == "UP")
    except OSError:
        return False


def message(verb: int, content: str) -> bytes:
    return f'<?xml version="1.0" encoding="UTF-8" ?><msg level="3" verb="{verb}" step="8">{content}</msg>'.encode()


class Sample:
    """One run of a release. The stack ends its processes, even if the run fails."""

    def __init__(self, release: Path, work: Path, stack: ExitStack) -> None:
        self.release, self.work, self.stack = release, work, stack
        self.servers: list[subprocess.Popen[bytes]] = []
        self.directories: list[Path] = []
        self.held: list[socket.socket] = []
        self.expected: dict[str, str] = {}
        self.token = 0

    def spawn(self, *arguments: str) -> subprocess.Popen[bytes]:
        process = subprocess.Popen([*JAVA, *arguments], cwd=self.work, stdin=subprocess.PIPE)
        self.stack.enter_context(process)
        self.stack.callback(process.kill)
        return process

    def start(self, layout: str, with_snapshot: bool) -> None:
        nodes = range(3 if layout == "three" else 1)
        members = ",".join(f"n{i + 1}=127.0.0.1:{NODE_PORT + i}" for i in nodes)
        for i in nodes:
            directory = self.work / layout / (f"n{i + 1}" if layout == "three" else "")
            directory.mkdir(parents=True)
            settings = [f"server.port={HTTP_PORT + i}", f"flom.daemon.unicast-port={PORT + i}"]
            settings += ["flom.discovery.enabled=false", f"flom.cluster.data-directory={directory}"]
            if with_snapshot:
                settings.append("flom.cluster.snapshot-bytes=65536")
            if layout != "single":
                settings += [f"flom.cluster.members={members}", f"flom.cluster.node=n{i + 1}"]
                settings.append("flom.cluster.secret=a-secret-of-sample-data-0123456789")
            self.servers.append(self.spawn(str(self.release / "flomd.jar"), *(f"--{each}" for each in settings)))
            self.directories.append(directory)
        wait_until("the servers to start", lambda: all(is_ready(HTTP_PORT + i) for i in nodes), 1)

    def flom(self, options: str, command: str) -> subprocess.Popen[bytes]:
        jar = str(self.release / "checkout/target/flom.jar")
        return self.spawn(jar, "-a", "127.0.0.1", "-p", str(PORT), *options.split(), "--", "sh", "-c", command)

    def run_jobs(self) -> None:
        for options, status in [
            ("-r /job/good --once-per=month", 0),
            ("-r /job/retried --run-id=batch-7", 3),
            ("-r /job/retried --run-id=batch-7 --retries=1", 0),
        ]:
            if self.flom(f"{options} --overdue-after=360d", f"exit {status}").wait(LIMIT_SECONDS) != status:
                raise OSError(f"flom {options} did not exit with status {status}")
        # These two hold their locks until the servers have ended, so an orderly stop stores promises.
        for options in ["-r /promised", "-r /job/running --run-id=batch-8 --overdue-after=360d"]:
            self.flom(options, f"touch holds; while [ -d {self.work} ]; do sleep 1; done")
            wait_until(f"flom {options}", (self.work / "holds").exists)
            (self.work / "holds").unlink()
        self.expected["jobs"] = time.strftime("%Y-%m", time.gmtime())

    def lock(self, name: str, lifespan_millis: int = LONGEST_LIFESPAN_MILLIS) -> str:
        """Acquires a lock with FLoM's protocol, and returns its element."""
        connection = socket.create_connection(("127.0.0.1", PORT), LIMIT_SECONDS)
        self.held.append(connection)
        kind = "" if name.startswith("_") or "." in name else 'quantity="1"' if name.endswith("]") else 'mode="5"'
        resource = f'name="{base64.b64encode(name.encode()).decode()}" {kind} lifespan="{lifespan_millis}"'
        session = '<session peerid="5f0c1e2d3b4a59687766554433221100"/>'
        connection.sendall(message(1, f'{session}<resource {resource} wait="1" create="1" token="1"/>'))
        text = b""
        while b"</msg>" not in text:
            if not (received := connection.recv(4096)):
                raise OSError(f"the server closed the connection for {name}")
            text += received
        answer = {key: value for part in ElementTree.fromstring(text) for key, value in part.items()}
        if answer["rc"] != "0":
            raise OSError(f"{name} was not granted: {text!r}")
        self.token = max(self.token, int(answer["token"]))
        return answer.get("element", "")

    def use(self, name: str, rollback: bool = False, lifespan_millis: int = LONGEST_LIFESPAN_MILLIS) -> str:
        """Acquires and releases a lock, and returns its element."""
        element = self.lock(name, lifespan_millis)
        with self.held.pop() as connection:
            encoded = base64.b64encode(name.encode()).decode()
            connection.sendall(message(2, f'<resource name="{encoded}" rollback="{int(rollback)}"/>'))
            connection.shutdown(socket.SHUT_WR)
            while connection.recv(4096):
                pass
        return element

    def use_resources(self) -> None:
        for name in ["simple", "units[5]", "/data/customers/7", "/grüße/ä b"] + 6 * ["_s_held[1]"]:
            self.use(name)
        for name in ["red.green.blue", "_t_%Y%m%d%H%M%S[1]"] + 4 * ["_s_plain[1]"] + 5 * ["_S_tx[1]"]:
            self.expected[name] = self.use(name)
        self.expected["rolledback"] = self.use("_S_tx[1]", rollback=True)
        for name in ["heldsimple", "heldunits[5]", "/held/path"]:
            self.lock(name)
        for name in ["helda.heldb", "_s_held[1]", "_t_%Y:%m:%d:%H:%M:%S[1]"]:
            self.expected[name] = self.lock(name)

    def use_lease(self) -> None:
        for number, form in LEASE_REQUESTS:
            token = http("PUT", f"/api/v1/lease/locks/{number}", form)["token"]
            self.expected[f"lease.{number}"] = token
            self.token = max(self.token, int(token))
        http("DELETE", "/api/v1/lease/locks/4")

    def force_snapshots(self) -> None:
        """Fills the log until every node has written a snapshot that contains everything before this call."""

        def snapshots(directory: Path) -> set[Path]:
            return set(directory.glob("**/snapshot.*.md5"))

        def has_new_snapshots() -> bool:
            self.use("/filler", lifespan_millis=0)
            # The first new snapshot may have begun before this call.
            return all(len(snapshots(directory) - earlier) >= 2 for directory in self.directories)

        earlier = {file for directory in self.directories for file in snapshots(directory)}
        wait_until("the snapshots", has_new_snapshots, 0)

    def continue_sequence(self) -> None:
        """Makes a change that only the log contains."""
        for _ in range(4):
            self.expected["_s_plain[1]"] = self.use("_s_plain[1]")

    def end(self, crashed: bool) -> None:
        self.expected.update(made=str(time.time_ns() // 1_000_000), token=str(self.token))
        if not crashed:
            for connection in self.held:
                connection.close()
            self.use("heldsimple")
        for server in self.servers:
            if crashed:
                server.kill()
            else:
                server.terminate()
                time.sleep(1)
        for server in self.servers:
            server.wait(LIMIT_SECONDS)

    def save(self, layout: str, target: Path) -> None:
        target.parent.mkdir(exist_ok=True)
        with tarfile.open(f"{target}.tar.gz", "x:gz") as archive:
            archive.add(self.work / layout, layout)
        lines = (key.replace(":", "\\:") + f"={value}\n" for key, value in sorted(self.expected.items()))
        Path(f"{target}.expected").write_text("".join(lines), encoding="utf-8")


def make(commit: str, name: str) -> None:
    layout, end, content = name.split("-")
    with tempfile.TemporaryDirectory() as work, ExitStack() as stack:
        sample = Sample(ROOT / "target/releases" / commit, Path(work), stack)
        sample.start(layout, with_snapshot=content == "snapshot")
        sample.run_jobs()
        sample.use_resources()
        sample.use_lease()
        if content == "snapshot":
            sample.force_snapshots()
        sample.continue_sequence()
        sample.end(crashed=end == "crashed")
        sample.save(layout, ROOT / "src/test/resources/formats" / commit[:7] / name)


def main(arguments: list[str]) -> None:
    if len(arguments) < 2:
        sys.exit(__doc__)
    commit, *names = arguments
    if not (ROOT / "target/releases" / commit / "checkout").is_dir():
        sys.exit(f"stored-data.py: {commit} is not built; run src/test/scripts/earlier-release.sh {commit}")
    for name in names:
        if not SAMPLE.fullmatch(name):
            sys.exit(f"stored-data.py: the sample name '{name}' must match {SAMPLE.pattern}")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    for name in names:
        make(commit, name)


if __name__ == "__main__":
    main(sys.argv[1:])
