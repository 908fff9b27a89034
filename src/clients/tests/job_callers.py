"""Calls a scheduled job with flom or with one of the libraries, and names the outcome."""

from __future__ import annotations

import itertools
import re
import subprocess
import threading
import time
import zipfile
from pathlib import Path

import job_situations
from job_situations import Situation
from service import PROJECT, START_TIMEOUT, TIMEOUT, Json
from stage import PROGRAMS, PYTHON, Program, Stage
from workers import JAVA, SPRING

# The JVMs of flom start one after the other, so that they leave some processor time to the running jobs.
FLOM_PACE = 0.5
WORK = """trap 'exit 0' TERM; echo '{"event": "working"}'; read -r how; [ "$how" != raise ] || exit 3"""
OUTCOME_OF_STATUS = {
    3: job_situations.OWN_ERROR,
    93: job_situations.JOB_FAILED,
    95: job_situations.LOST,
    98: job_situations.BUSY,
    143: job_situations.INTERRUPTED,
}
SPRING_JOB = """
public class {name} implements SpringJobs.Job {{
    @io.flomd.spring.Locked(value = "/#{{#p0}}", oncePer = "{period}", retries = {retries}, waitFor = "{wait}", holdFor = "{hold}")
    public void run(String name, Runnable work) {{
        work.run();
    }}
}}
"""  # noqa: E501 (this is Java)


class Call:
    """One call of a job. Its work goes on until it is told to return, raise or be interrupted, or loses its lock."""

    def __init__(self, program: Program, number: int = 0) -> None:
        self.has_worked = False
        self.outcome: str | None = None
        self.message = ""
        self._program = program
        self._number = number

    def tell(self, verb: str, *words: object) -> None:
        self._program.write(" ".join(map(str, (verb, self._number, *words))))

    def note(self, event: Json) -> None:
        if event["event"] == "working":
            self.has_worked = True
        else:
            self.message = event.get("message", "")
            self.outcome = self._returned() if event["event"] == "returned" else event["event"]

    def _returned(self) -> str:
        return job_situations.RAN if self.has_worked else job_situations.SKIPPED


class FlomCall(Call):
    def tell(self, verb: str, *words: object) -> None:
        if verb == "interrupt":
            self._program.process.terminate()
        else:
            self._program.write(verb)

    def follow(self) -> None:
        while (event := self._program.next_event())["event"] != "exit":
            self.note(event)
        status = self._program.status()
        message = "".join(line for line in self._program.output if not line.startswith("{"))
        outcome = "returned" if status == 0 else OUTCOME_OF_STATUS.get(status, f"status {status}")
        if status == 99:
            # This status stands for all other errors.
            if " is lost: " in message:
                outcome = job_situations.LOST
            elif re.search("is not a (period|run ID)", message):
                outcome = job_situations.REFUSED
        self.note({"event": outcome, "message": message})


class Flom:
    def __init__(self, stage: Stage) -> None:
        self._stage = stage
        self._turn = threading.Lock()

    def call(self, name: str, row: Situation) -> Call:
        options = [f"--once-per={row.period}", f"--retries={row.retries}"]
        options += [f"--run-id={row.run_id}"] if row.run_id else []
        options += [f"--hold={row.hold}s"] if row.hold else []
        options += [] if row.wait is None else ["-o", str(row.wait * 1000)]
        server = ("-a", "127.0.0.1", "-p", str(self._stage.service.lock_port))
        command = (str(PROJECT / "src/main/scripts/flom"), *server, "-r", name, *options, "--", "sh", "-c", WORK)
        variables = {"FLOM_JAR": str(PROJECT / "target/flom.jar"), "HOME": str(self._stage.folder), "FLOM_TOKEN": ""}
        with self._turn:
            call = FlomCall(self._stage.run(*command, TZ="UTC", **variables))
            threading.Thread(target=call.follow, daemon=True).start()
            time.sleep(FLOM_PACE)
        return call


class Library:
    """One process for all calls. A command is a line of words: a verb, the number of a call, and its arguments."""

    def __init__(self, stage: Stage, *command: str) -> None:
        self._program = stage.run(*command, FLOM_URL=stage.service.url, TZ="UTC")
        self._numbers = itertools.count()
        self._calls: dict[int, Call] = {}
        self._program.expect("ready", START_TIMEOUT)
        threading.Thread(target=self._follow, daemon=True).start()

    def call(self, name: str, row: Situation) -> Call:
        # The words of a command are separated by spaces, so those of an expression travel as underscores.
        options = (str(row.period).replace(" ", "_"), row.run_id, row.retries, row.wait, row.hold)
        return self.start("call", name, *["-" if option is None else option for option in options], class_of(row))

    def start(self, verb: str, *words: object) -> Call:
        number = next(self._numbers)
        call = self._calls[number] = Call(self._program, number)
        call.tell(verb, *words)
        return call

    def log_lines(self) -> list[str]:
        return [line for line in self._program.output if not line.startswith("{")]

    def _follow(self) -> None:
        while (event := self._program.next_event())["event"] != "exit":
            self._calls[event["call"]].note(event)


def script(stage: Stage, client: str, kind: str = "real") -> Library:
    if client == "node":
        return Library(stage, "node", str(PROGRAMS / "situations.mjs"), kind)
    return Library(stage, *PYTHON, str(PROGRAMS / "situations.py"), kind, client)


def spring(stage: Stage, rows: list[Situation]) -> Library:
    """Compile a bean for each combination of options, because the attributes of an annotation are constants."""
    with zipfile.ZipFile(stage.service.jar) as jar:
        libraries = [jar.extract(name, stage.folder) for name in jar.namelist() if re.match(SPRING, Path(name).name)]
    own = [str(PROJECT / f"target/flomd-{name}.jar") for name in ("client", "spring-boot-starter")]
    path = ":".join((str(stage.folder), *own, *libraries))
    for row in rows:
        wait, hold = ("" if seconds is None else f"{seconds}s" for seconds in (row.wait, row.hold))
        source = SPRING_JOB.format(name=class_of(row), period=row.period, retries=row.retries, wait=wait, hold=hold)
        (stage.folder / f"{class_of(row)}.java").write_text(source)
    sources = (PROGRAMS / "SpringJobs.java", *stage.folder.glob("*.java"))
    javac = ("javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", path, "-d", str(stage.folder))
    subprocess.run((*javac, *map(str, sources)), check=True, timeout=TIMEOUT)
    return Library(stage, *JAVA, "-cp", path, "SpringJobs", f"127.0.0.1:{stage.service.lock_port}")


def class_of(row: Situation) -> str:
    return re.sub(r"\W", "_", f"Job {row.period} {row.retries} {row.wait} {row.hold}")
