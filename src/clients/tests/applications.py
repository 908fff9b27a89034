"""Controls a client that holds several locks, in any of the four libraries."""

from __future__ import annotations

import threading
import time

from service import Service, eventually
from stage import PROGRAMS, PYTHON, Program

# Well below the grace time, after which the server would free a lock by itself.
DELIVERY_TIME = 20
JAVA_CLIENTS = ("plain-java", "leased-java")
SCRIPTS = {"python": (*PYTHON, str(PROGRAMS / "application.py")), "node": ("node", str(PROGRAMS / "application.mjs"))}
# The Java clients share one JVM, which performs one command at a time.
JVM_TURN = threading.RLock()


class Application:
    """One client. Its locks have short names, such as "a", which stand for paths below ``name``."""

    def __init__(self, service: Service, program: Program, client: str, title: str) -> None:
        self.service = service
        self.name = f"/{client}/{title}"
        self.is_java = client in JAVA_CLIENTS
        self._program = program
        self._turn = JVM_TURN if self.is_java else threading.RLock()

    def path(self, lock: str) -> str:
        return f"{self.name}/{lock}"

    def do(self, verb: str, lock: str = "", ms: int = 0) -> str:
        with self._turn:
            print(self.name, verb, self.path(lock), ms, file=self._program.process.stdin, flush=True)
            return str(self._program.expect("answer")["result"])

    def await_state(self, lock: str, state: str) -> None:
        eventually(f"{self.path(lock)} to be {state}", lambda: self.do("state", lock) == state)

    def take(self, lock: str, keep_ms: int = 0) -> None:
        self.do("request", lock, keep_ms)
        self.await_state(lock, "held")

    def release(self, lock: str) -> None:
        assert self.do("release", lock) == "done"

    def release_lost(self, lock: str) -> None:
        self.await_state(lock, "lost")
        assert self.do("release", lock) == "lost"

    def close(self) -> float:
        """Return the seconds that closing takes. Python and Node have no close(), so their process ends instead."""
        with self._turn:
            began = time.monotonic()
            if self.is_java:
                self.do("close")
            else:
                assert self._program.process.stdin
                self._program.process.stdin.close()
                assert self._program.status() == 0
            return time.monotonic() - began

    def warnings(self) -> list[str]:
        return [line for line in self._program.output if "confirmed the release" in line and self.path("") in line]

    def is_taken(self, lock: str) -> bool:
        return bool(self.service.holders(self.path(lock)))

    def await_free(self, lock: str) -> None:
        eventually(f"the release of {self.path(lock)}", lambda: not self.is_taken(lock), DELIVERY_TIME)

    def session(self, lock: str) -> str:
        return str(self.service.holders(self.path(lock))[0]["session"])

    def is_open(self, session: str) -> bool:
        return self.service.request("GET", f"/api/v1/sessions/{session}").get("status") != 404

    def await_end(self, session: str) -> None:
        eventually(f"the end of the session of {self.name}", lambda: not self.is_open(session), DELIVERY_TIME)
