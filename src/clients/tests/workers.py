"""Jobs under every kind of client, in namespaces of their own. Needs root."""

from __future__ import annotations

import itertools
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Sequence
from pathlib import Path

from service import PROJECT, START_TIMEOUT, TIMEOUT, eventually
from stage import PROGRAMS

JAVA = ("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-Xmx256m")
SPRING = r"(spring-(aop|beans|context|core|expression|boot|boot-autoconfigure)|commons-logging|jspecify|slf4j-api"
SPRING += r"|micrometer-(commons|observation))-\d"
GUIDE = re.findall(
    r"security_guide.py runs it -->\n```sh\n(.*?)```", (PROJECT / "src/docs/security.md").read_text(), re.DOTALL
)


def shell(script: str, *prefix: str) -> str:
    result = subprocess.run((*prefix, "bash", "-ec", script), capture_output=True, text=True, timeout=START_TIMEOUT)
    assert result.returncode == 0, f"{script}\n{result.stdout}{result.stderr}"
    return result.stdout


def isolate() -> None:
    """Continue in new namespaces and a temporary folder. All processes end with this one."""
    if os.getpid() != 1:
        command = ("unshare", "--net", "--pid", "--kill-child", "--mount-proc", sys.executable)
        variables = {
            "PATH": f"{PROJECT}/src/main/scripts:{os.environ['PATH']}",
            "PYTHONDONTWRITEBYTECODE": "1",
            "PYTHONPATH": f"{PROJECT}/src/clients/python/src",
            "FLOM_JAR": f"{PROJECT}/target/flom.jar",
        }
        with tempfile.TemporaryDirectory() as folder:
            os.chmod(folder, 0o755)
            arguments = (os.path.abspath(sys.argv[0]), *sys.argv[1:])
            sys.exit(subprocess.run((*command, *arguments), cwd=folder, env=variables, timeout=3600).returncode)
    shell("ip link set lo up; mkdir lib")
    shell(f"java -Djarmode=tools -jar {PROJECT}/target/flomd.jar extract --destination service")
    libraries = [jar for jar in Path("service/lib").iterdir() if re.match(SPRING, jar.name)]
    for jar in (*libraries, PROJECT / "target/flomd-client.jar", PROJECT / "target/flomd-spring-boot-starter.jar"):
        shutil.copy(jar, "lib")
    shell(f"javac -J-XX:TieredStopAtLevel=1 -proc:none -cp 'lib/*' -d classes {PROGRAMS}/*Worker.java")


class Job:
    """A process that writes the time ten times a second while it holds a lock."""

    _numbers = itertools.count()

    def __init__(self, kind: str, variables: dict[str, str], name: str = "", prefix: Sequence[str] = ()) -> None:
        self.kind = kind
        self.file = Path(f"job-{next(self._numbers)}")
        self.file.touch()
        self.name = name or f"/{self.file}"
        server = variables["FLOM_CLIENT_SERVER"]
        java = (*JAVA, "-cp", "classes:lib/*")
        credentials = (
            f"--tls-ca-certificate={variables.get('FLOM_CA_FILE')}",
            f"--token-file={variables.get('FLOM_CLIENT_TOKEN_FILE')}",
        )
        command = {
            "flom": (
                "flom",
                "-a",
                server,
                *credentials,
                "--lease",
                "--without-server=run",
                "-r",
                self.name,
                "--",
                "bash",
                f"{PROGRAMS}/worker.sh",
            ),
            "java": (*java, "LeasedWorker", server, self.name),
            # With its shutdown hook, Spring would handle SIGTERM and wait for the job.
            "spring": (*java, "-Dspring.main.register-shutdown-hook=false", "SpringWorker", server, self.name),
            "python": (sys.executable, f"{PROGRAMS}/worker.py", self.name),
            "node": ("node", f"{PROGRAMS}/worker.mjs", self.name),
        }[kind]
        with self.file.with_suffix(".log").open("w") as log:
            self.process = subprocess.Popen(
                (*prefix, *command, str(self.file)), env={**os.environ, **variables}, stdout=log, stderr=log
            )

    def output(self) -> str:
        return f"{self.kind}: {self.file.with_suffix('.log').read_text()}"

    def steps(self) -> list[float]:
        return [int(millis) / 1000 for millis in re.findall(r"^(\d+) \d+\n", self.file.read_text(), re.MULTILINE)]

    def await_start(self) -> None:
        eventually(f"the start of {self.kind}", lambda: self.steps() or self.process.poll() is not None)
        assert self.steps(), self.output()

    def finish(self) -> None:
        """Let the job end, and check that it has had its lock throughout."""
        self.file.with_suffix(".finish").touch()
        assert self.process.wait(TIMEOUT) == 0, self.output()
        assert self.file.read_text().endswith("done\n"), self.output()
