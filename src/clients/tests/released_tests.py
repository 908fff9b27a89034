"""Runs the library tests of earlier releases, taken from the Git history, against today's libraries.

It needs root, the jars in target, and the tools that check.sh installs. Each failure must be listed in
src/test/resources/api/corrected.txt, and each failure that is listed there must occur.
"""

from __future__ import annotations

import argparse
import os
import re
import shutil
import subprocess
import sys
import time
import zipfile
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import NamedTuple
from xml.etree import ElementTree

from class_files import remove_from_names
from service import CLIENTS, PROJECT

RELEASES = ("14b7b1b", "72a7151", "b342fa7")
PACKAGES = {"client": "client", "starter": "spring"}
PARTS = (*PACKAGES, "samples", "scenarios")
TARGET = PROJECT / "target"
EXCEPTIONS = PROJECT / "src/test/resources/api/corrected.txt"
STEP_TIMEOUT = 3600
MAVEN = ("mvn", "-B", "-ntp")
NOT_RUN = "(not run)"
HANGS = "timed out"
HANG_SECONDS = 30
# Releases up to 1.2.0 have these internal classes in the package of the client, where their tests inspect them.
SUBPACKAGES = r"(?<=io/flomd/client/)(connection/|failover/|lease/|transport/(?=ChangeSignal|RunAll|SleepDetector))"


class Failure(NamedTuple):
    test: str
    message: str

    def covers(self, other: Failure) -> bool:
        return self.test == other.test and self.message in other.message


class Outcome(NamedTuple):
    tests: int
    failures: list[Failure]


class Release:
    """The sources of a release, in which today's libraries replace its own."""

    def __init__(self, commit: str, hanging: list[str]) -> None:
        self.commit = commit
        self.folder = TARGET / "released-tests" / commit
        self._target = self.folder / "target"
        self._target.mkdir(parents=True, exist_ok=True)
        sources = subprocess.check_output(("git", "-c", f"safe.directory={PROJECT}", "archive", commit), cwd=PROJECT)
        subprocess.run(("tar", "x"), input=sources, cwd=self.folder, check=True)
        self._adopt_version()
        self._replace_libraries()
        self._replace_port_choice()
        for test in hanging:
            self._shorten_timeout(test)

    def _shorten_timeout(self, test: str) -> None:
        """Keep a unit test that is expected to hang from waiting for the generous timeout of the others."""
        name, method = test.split("#")
        (source,) = self.folder.glob(f"src/test/java/**/{name}.java")
        head = f"void {method}("
        source.write_text(source.read_text().replace(head, f"@org.junit.jupiter.api.Timeout({HANG_SECONDS}) {head}"))

    def _replace_port_choice(self) -> None:
        """Before 1.2.0, the scenarios gave a server an ephemeral port, which a mock could take while it started."""
        tests = self.folder / "src/clients/tests"
        shutil.copy(CLIENTS / "tests/service.py", tests / "current_service.py")
        with (tests / "service.py").open("a") as service:
            service.write("from current_service import free_ports\n")

    def _adopt_version(self) -> None:
        old, new = (
            re.findall(r"^  (<version>.*</version>)", (root / "pom.xml").read_text(), re.MULTILINE)[0]
            for root in (self.folder, PROJECT)
        )
        for pom in (self.folder / "pom.xml", *self.folder.glob("src/test/sample-*/pom.xml")):
            pom.write_text(re.sub(rf"(<artifactId>flomd[^<]*</artifactId>\s*){old}", rf"\1{new}", pom.read_text()))

    def _replace_libraries(self) -> None:
        for file in (*TARGET.glob("flom*.jar"), *TARGET.glob("*-pom.xml")):
            shutil.copy(file, self._target)
        (self._target / "clients").unlink(missing_ok=True)
        (self._target / "clients").symlink_to(TARGET / "clients")
        for language, manifest in (("python", "pyproject.toml"), ("node", "package.json")):
            client = self.folder / "src/clients" / language
            replace(CLIENTS / language / "src", client / "src")
            shutil.copy(CLIENTS / language / manifest, client)
        replace(PROJECT / "src/libraries/starter", self.folder / "src/libraries/starter")

    def prepare_java(self, niceness: int) -> None:
        """Compile the tests once against their own release, as a user's program was, and then add today's classes."""
        nice = ("nice", "-n", str(niceness))
        script = PROJECT / "src/test/scripts/earlier-release.sh"
        self._require("build", *nice, str(script), self.commit)
        # The Java tests keep the server of their release, because their fixtures use its internal classes.
        classes = self._target / "classes"
        replace(TARGET / "releases" / self.commit / "checkout/target/classes", classes)
        compiled = self._target / "tests-compiled"
        if not compiled.exists():
            goals = ("resources:testResources", "compiler:testCompile@default-testCompile")
            self._require("compile", *nice, *MAVEN, *goals)
            compiled.touch()
        # Classes that no longer exist stay too, so that all tests load. BackwardCompatibilityTest finds public ones.
        for library in ("flomd-client.jar", "flomd-spring-boot-starter.jar"):
            with zipfile.ZipFile(TARGET / library) as jar:
                for name in jar.namelist():
                    if name.startswith("io/") and name.endswith(".class"):
                        self._add_class(name, jar.read(name))
        # This test compares source files with each other, and uses no library.
        (self.folder / "src/test/java/io/flomd/spring/PropertyMetadataTest.java").unlink(missing_ok=True)

    def _add_class(self, name: str, content: bytes) -> None:
        if not (self.folder / "src/main/java/io/flomd/client/connection").exists():
            name, content = re.sub(SUBPACKAGES, "", name), remove_from_names(content, SUBPACKAGES)
        file = self._target / "classes" / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_bytes(content)

    def test(self, parts: Sequence[str], omitted: list[str]) -> Outcome:
        """Run the scenarios, the samples, or any parts that consist of unit tests, which then share their JVMs."""
        if "scenarios" in parts:
            return self._scenarios()
        if "samples" in parts:
            return self._samples()
        tests = [f"!{test}" for test in omitted] + [test for part in parts for test in self._tests_of(PACKAGES[part])]
        timeout = "-Djunit.jupiter.execution.timeout.default=5m"
        return self._junit("unit", "surefire", "surefire:test", timeout, f"-Dtest={','.join(tests)}")

    def _tests_of(self, package: str) -> list[str]:
        """List the tests of a package, except those that directly use the internal class after which they are named."""
        tests = []
        for test in sorted(self.folder.glob(f"src/test/java/io/flomd/{package}/*Test.java")):
            subject = self.folder / f"src/main/java/io/flomd/{package}/{test.stem.removesuffix('Test')}.java"
            is_internal = subject.exists() and "\npublic " not in subject.read_text()
            if not (is_internal and re.search(rf"\b{subject.stem}(\(|\.[a-z])", test.read_text())):
                tests.append(f"io.flomd.{package}.{test.stem}")
        if not tests:
            sys.exit(f"The release {self.commit} has no tests in the package {package}.")
        return tests

    def _samples(self) -> Outcome:
        goals = ("failsafe:integration-test", "failsafe:verify")
        return self._junit("samples", "failsafe", *goals, "-Dit.test=SampleProjectsIT,ShopIT")

    def _scenarios(self) -> Outcome:
        _, output = self._run("scenarios", sys.executable, "src/clients/tests/run.py")
        summary = re.search(r"^clients: (\d+) passed, (\d+) failed$", output, re.MULTILINE)
        _, *parts = re.split(r"^FAILED (\S+)\n", output, flags=re.MULTILINE)
        failures = [Failure(*pair) for pair in zip(parts[::2], parts[1::2])]
        if not summary or int(summary[2]) != len(failures):
            sys.exit(f"The scenarios did not finish; see {self.folder}/scenarios.log.")
        return Outcome(int(summary[1]) + len(failures), failures)

    def _junit(self, step: str, plugin: str, *arguments: str) -> Outcome:
        reports = self._target / f"{plugin}-reports"
        shutil.rmtree(reports, ignore_errors=True)
        self._require(step, *MAVEN, *arguments, "-Dflomd.test.excludedGroups=", "-Dmaven.test.failure.ignore")
        cases = [case for file in reports.glob("TEST-*.xml") for case in ElementTree.parse(file).iter("testcase")]
        failures = []
        for case in cases:
            test = case.attrib["classname"].rpartition(".")[2] + "#" + re.sub(r"\W.*", "", case.attrib["name"])
            for problem in (*case.iter("failure"), *case.iter("error")):
                # Each soft assertion counts by itself, so that an exception for one cannot hide the others.
                whole, *soft = re.split(r"-- failure \d+ --", problem.text or "")
                failures += [Failure(test, " ".join(text.split())) for text in soft or [whole]]
        return Outcome(sum(case.find("skipped") is None for case in cases), failures)

    def _require(self, step: str, *command: str) -> None:
        status, output = self._run(step, *command)
        # While Maven ignores failed tests, it may also ignore a JVM that has crashed.
        if status != 0 or "SurefireBooterForkException" in output:
            sys.exit(f"The step {step} has failed; see {self.folder}/{step}.log.")

    def _run(self, step: str, *command: str) -> tuple[int, str]:
        variables = {
            **os.environ,
            "FLOMD_SYSTEM_TESTS": "required",
            "MAVEN_OPTS": "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
            "PYTHONDONTWRITEBYTECODE": "",
            "PYTHONPYCACHEPREFIX": str(TARGET / "clients/pycache"),
        }
        log = self.folder / f"{step}.log"
        with log.open("w") as out:
            ended = subprocess.run(
                command, cwd=self.folder, env=variables, stdout=out, stderr=out, timeout=STEP_TIMEOUT
            )
        return ended.returncode, log.read_text(errors="replace")


def replace(source: Path, target: Path) -> None:
    shutil.rmtree(target, ignore_errors=True)
    shutil.copytree(source, target)


def read_exceptions() -> dict[tuple[str, str], list[Failure]]:
    """Return the expected failures of each release and part."""
    expected: dict[tuple[str, str], list[Failure]] = {(commit, part): [] for commit in RELEASES for part in PARTS}
    has_reason = False
    for line in EXCEPTIONS.read_text().splitlines():
        if not line or line.startswith("#"):
            has_reason = bool(line)
            continue
        entry = re.fullmatch(r"(\S+) (\S+) (\S+) (\S.*)", line)
        if not has_reason or not entry or (entry[1], entry[2]) not in expected:
            sys.exit(f"{EXCEPTIONS}: expected 'COMMIT PART TEST MESSAGE' below a comment with the reason, not {line!r}")
        expected[entry[1], entry[2]].append(Failure(entry[3], entry[4]))
    return expected


def problems_of(outcome: Outcome, expected: list[Failure]) -> list[str]:
    unlisted = [failure for failure in outcome.failures if not any(one.covers(failure) for one in expected)]
    stale = [one for one in expected if one.message != NOT_RUN and not any(map(one.covers, outcome.failures))]
    return [
        *([] if outcome.tests else ["No test has run."]),
        *(f"This failure is not listed: {test} {message[:1000]}" for test, message in unlisted),
        *(f"This listed failure did not occur: {test} {message}" for test, message in stale),
    ]


def passes(release: Release, parts: Sequence[str], exceptions: dict[tuple[str, str], list[Failure]]) -> bool:
    """Run these parts together, and print the result."""
    start = time.monotonic()
    expected = [one for part in parts for one in exceptions[release.commit, part]]
    outcome = release.test(parts, [one.test for one in expected if one.message == NOT_RUN])
    problems = problems_of(outcome, expected)
    counts = f"{outcome.tests} tests, {len(outcome.failures)} failures, {len(problems)} problems"
    title = f"{release.commit} {' and '.join(parts)}"
    print(f"{title}: {counts} in {time.monotonic() - start:.0f} s", *problems, sep="\n  ", flush=True)
    return not problems


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--releases", nargs="+", choices=RELEASES, default=RELEASES)
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS)
    arguments = parser.parse_args()
    exceptions = read_exceptions()
    releases = [
        Release(commit, [one.test for part in PACKAGES for one in exceptions[commit, part] if one.message == HANGS])
        for commit in arguments.releases
    ]

    def run(*parts: str) -> list[bool]:
        selected = [part for part in parts if part in arguments.parts]
        return [passes(release, selected, exceptions) for release in releases] if selected else []

    # The compiler uses the CPU time that the scenarios leave idle. Only one Maven process runs at a time, because two
    # can corrupt a download, and because their tests would use the same ports.
    needs_java = set(arguments.parts) != {"scenarios"}
    niceness = 19 if "scenarios" in arguments.parts else 0
    with ThreadPoolExecutor(1) as compiler:
        preparations = [compiler.submit(release.prepare_java, niceness) for release in releases if needs_java]
        results = run("scenarios")
    for preparation in preparations:
        preparation.result()
    results += run(*PACKAGES) + run("samples")
    return int(not all(results))


if __name__ == "__main__":
    sys.exit(main())
