"""Builds and installs the packages outside the checkout, and runs the examples of the pages with them."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from service import CLIENTS, PROJECT, TIMEOUT, Rival, eventually
from stage import PROGRAMS, Stage, environment, scenario

TOOLS_PYTHON = PROJECT / "target/clients/python/bin/python"
PIP = (TOOLS_PYTHON, "-m", "pip", "--quiet", "--disable-pip-version-check", "--no-cache-dir")
LICENSE = (PROJECT / "LICENSE").read_text()
OFFLINE = ("--no-index", "--no-build-isolation")
VERSION = re.findall(r"^  <version>(.*)</version>", (PROJECT / "pom.xml").read_text(), re.MULTILINE)[0]


def run(stage: Stage, *command: str | Path, **variables: str) -> str:
    """Run a command in the stage's folder, without access to the sources."""
    variables = environment(**{"FLOM_URL": stage.proxy.url, "PYTHONPATH": "", **variables})
    result = subprocess.run(command, cwd=stage.folder, env=variables, capture_output=True, text=True, timeout=TIMEOUT)
    assert result.returncode == 0, f"{command}\n{result.stdout}{result.stderr}"
    return result.stdout


def examples(stage: Stage, page: Path, language: str) -> list[str]:
    blocks = re.findall(rf"```{language}\n(.*?)```", page.read_text(), re.DOTALL)
    assert blocks, f"{page} has no examples"
    return [block.replace("http://localhost:8080", stage.proxy.url) for block in blocks]


def library_examples(stage: Stage, client: str, language: str) -> list[str]:
    """Return the examples of the library's guide, followed by those of the reference."""
    pages = (CLIENTS / client / "README.md", CLIENTS / "reference.md")
    return [example for page in pages for example in examples(stage, page, language)]


def copy_python_sources(target: Path) -> Path:
    """Copy the project of the Python client, because a build writes into it."""
    return Path(shutil.copytree(CLIENTS / "python", target / "src/clients/python"))


@scenario("python")
def the_wheel_runs_the_readme_in_an_empty_environment(stage: Stage) -> None:
    run(stage, *PIP, "wheel", *OFFLINE, copy_python_sources(stage.folder / "build"))
    wheel = stage.folder / f"flomd-{VERSION.replace('-SNAPSHOT', '.dev0')}-py3-none-any.whl"
    assert wheel.exists(), "the version in pyproject.toml differs from that in pom.xml"
    run(stage, sys.executable, "-m", "venv", "--without-pip", "venv")
    python = stage.folder / "venv/bin/python"
    site = run(stage, python, "-c", "import site; print(site.getsitepackages()[0], end='')")
    run(stage, *PIP, "install", *OFFLINE, "--upgrade", "--target", site, wheel)
    assert Path(site, "flomd/py.typed").exists()
    assert [file.read_text() for file in Path(site).glob("flomd-*.dist-info/licenses/LICENSE")] == [LICENSE]
    outputs = [
        run(stage, python, "-W", "error", "-c", example)
        for example in library_examples(stage, "python", "python")
        if "celery" not in example
    ]
    assert re.fullmatch(r"writing the report with fencing token \d+\n", outputs[0])


@scenario("python")
def the_package_installs_from_a_git_url(stage: Stage) -> None:
    copy_python_sources(stage.folder / "repository")
    git = ("git", "-C", "repository", "-c", "user.name=Test", "-c", "user.email=test@example.com")
    for command in (("init",), ("add", "."), ("commit", "--no-gpg-sign", "--message=Test")):
        run(stage, *git, *command)
    url = f"git+{(stage.folder / 'repository').as_uri()}#subdirectory=src/clients/python"
    run(stage, *PIP, "install", *OFFLINE, "--target", "site", url)
    example = examples(stage, CLIENTS / "python/README.md", "python")[0]
    assert "fencing token" in run(stage, sys.executable, "-c", example, PYTHONPATH="site")


@scenario("node")
def the_tarball_runs_the_readme_in_an_empty_project(stage: Stage) -> None:
    npm = ("npm", "--offline", "--silent", "--no-audit", "--no-fund", "--cache", "cache")
    run(stage, *npm, "pack", CLIENTS / "node")
    tarball = stage.folder / f"flomd-{VERSION}.tgz"
    assert tarball.exists(), "the version in package.json differs from that in pom.xml"
    (stage.folder / "package.json").write_text(json.dumps({"type": "module"}))
    run(stage, *npm, "install", tarball)
    assert (stage.folder / "node_modules/flomd/LICENSE").read_text() == LICENSE
    outputs = [
        run(stage, "node", "--input-type=module", "--eval", example)
        for example in library_examples(stage, "node", "js")
    ]
    assert re.fullmatch(r"writing the report with fencing token \d+n\n", outputs[0])

    (stage.folder / "app.js").write_text(examples(stage, CLIENTS / "node/README.md", "js")[0])
    esbuild = PROJECT / "target/clients/node_modules/.bin/esbuild"
    run(stage, esbuild, "app.js", "--bundle", "--platform=node", "--format=esm", "--outfile=bundle.mjs")
    assert "fencing token" in run(stage, "node", "bundle.mjs")

    (stage.folder / "typed.ts").write_text(
        "import { Client } from 'flomd';\n"
        "import { FakeClient } from 'flomd/testing';\n"
        "export const fake: Client = new FakeClient();\n"
        "export const token: bigint = await new Client().withLock('a', (lock) => lock.token);\n"
        "// @ts-expect-error\n"
        "await new Client().acquire('a', { wait: 1 });\n"
    )
    tsc = PROJECT / "target/clients/node_modules/.bin/tsc"
    run(stage, tsc, "--noEmit", "--strict", "--skipLibCheck", "--module", "nodenext", "typed.ts")


@scenario("python")
def the_celery_task_of_the_guide_waits_for_a_busy_shop(stage: Stage) -> None:
    [task] = [example for example in library_examples(stage, "python", "python") if "celery" in example]
    (stage.folder / "tasks.py").write_text(task)
    rival = Rival(stage.service, "/shops/7")
    assert rival.holds
    script = "from tasks import sync_shop; print(sync_shop.apply([7]).get())"
    with ThreadPoolExecutor() as threads:
        output = threads.submit(run, stage, TOOLS_PYTHON, "-c", script, PYTHONPATH=str(CLIENTS / "python/src"))
        eventually("the task waits", lambda: stage.service.waiters("/shops/7"))
        rival.release()
    assert output.result().endswith("done\n"), output.result()


@scenario("python", alone=True)
def the_installed_package_works_in_fastapi_and_in_celery_workers(stage: Stage) -> None:
    run(stage, *PIP, "install", *OFFLINE, "--target", "site", copy_python_sources(stage.folder / "build"))
    shutil.copy(PROGRAMS / "frameworks.py", stage.folder)
    for trial in ("try_fastapi", "try_celery"):
        run(stage, TOOLS_PYTHON, "frameworks.py", trial, PYTHONPATH="site", FLOM_URL=stage.service.url)


@scenario("node", alone=True)
def the_installed_package_works_in_jest_with_its_default_settings(stage: Stage) -> None:
    (stage.folder / "package.json").write_text("{}")
    run(stage, "npm", "--offline", "--no-audit", "--cache", "cache", "install", "--install-links", CLIENTS / "node")
    (stage.folder / "lock.test.js").write_text("""
        const { Client, DeadlockError } = require('flomd');
        test('locks', async () => {
          const client = new Client();
          await expect(client.withLock('/jest', () => 7)).resolves.toBe(7);
          const again = () => client.acquire('/jest', { deadlockAfterMs: 0 });
          await expect(client.withLock('/jest', again)).rejects.toThrow(DeadlockError);
        }, 60000);""")
    run(stage, PROJECT / "target/clients/node_modules/.bin/jest", "--no-cache", FLOM_URL=stage.service.url)


@scenario("python")
def each_test_of_pytest_starts_without_the_records_of_a_shared_fake(stage: Stage) -> None:
    (stage.folder / "test_job.py").write_text(
        "from flomd.testing import FakeClient\n"
        "job = FakeClient().once_per('/report', 'day')(lambda: 'ran')\n"
        "def test_first(): assert (job(), job()) == ('ran', None)\n"
        "def test_second(): test_first()\n"
    )
    assert "2 passed" in run(stage, TOOLS_PYTHON, "-m", "pytest", PYTHONPATH=f"{CLIENTS}/python/src")


@scenario("node")
def each_test_of_jest_starts_without_the_records_of_a_shared_fake(stage: Stage) -> None:
    (stage.folder / "package.json").write_text(json.dumps({"jest": {"transform": {}}}))
    shutil.copytree(CLIENTS / "node", stage.folder / "node_modules/flomd")
    (stage.folder / "job.test.js").write_text("""
        const client = new (require('flomd/testing').FakeClient)();
        const job = () => client.oncePer('/report', 'day', () => 'ran');
        test.each([1, 2])('call %i', async () => expect([await job(), await job()]).toEqual(['ran', undefined]), 60000);
        """)
    run(stage, PROJECT / "target/clients/node_modules/.bin/jest", "--no-cache")


@scenario("node")
def the_lease_is_kept_under_the_fake_timers_of_jest(stage: Stage) -> None:
    (stage.folder / "package.json").write_text(json.dumps({"jest": {"transform": {}}}))
    shutil.copytree(CLIENTS / "node", stage.folder / "node_modules/flomd")
    (stage.folder / "timers.test.js").write_text("""
        const realTimeout = setTimeout;
        jest.useFakeTimers({ now: 0 });
        const { Client } = require('flomd');
        const { FakeClient } = require('flomd/testing');
        const hold = (client) => client.withLock('/jest-timers', async ({ signal }) => {
          jest.advanceTimersByTime(3600000);
          jest.runAllTimers();
          signal.throwIfAborted();
          await new Promise((resolve) => realTimeout(resolve, 9000));
        });
        test('locks', () => Promise.all([new Client(undefined, { ttlMs: 8000 }), new FakeClient()].map(hold)), 60000);
        """)
    run(stage, PROJECT / "target/clients/node_modules/.bin/jest", "--no-cache", FLOM_URL=stage.service.url)


@scenario("node")
def an_old_node_is_told_which_release_it_needs(stage: Stage) -> None:
    load = f"try {{ require('{CLIENTS}/node/src/index.js') }} catch (error) {{ console.log(error.message) }}"
    assert "needs Node.js 26" in run(stage, "node", "-e", f"delete process.getBuiltinModule; {load}")
