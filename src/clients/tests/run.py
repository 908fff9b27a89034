"""Runs all scenarios concurrently against one real service."""

from __future__ import annotations

import argparse
import contextlib
import sys
import tempfile
import traceback
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import scenarios
import scenarios_of_jobs
import scenarios_of_languages
import scenarios_of_leases
import scenarios_of_outages
import scenarios_of_packages
import scenarios_of_queued_jobs
import scenarios_of_releases
import scenarios_of_restarts
import scenarios_of_schedules
import scenarios_of_situations
import scenarios_of_workers
from service import PROJECT, Service
from stage import SCENARIOS, Scenario, Stage

# Importing these modules has added their scenarios to the list.
MODULES = (
    scenarios_of_releases,
    scenarios_of_restarts,
    scenarios_of_leases,
    scenarios_of_outages,
    scenarios_of_jobs,
    scenarios_of_queued_jobs,
    scenarios_of_schedules,
    scenarios,
    scenarios_of_languages,
    scenarios_of_packages,
    scenarios_of_workers,
    scenarios_of_situations,
)
CONCURRENCY = 20


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument(
        "pattern", nargs="?", default="", help="run only those of this module, or whose CLIENT:NAME contains this text"
    )
    parser.add_argument("--jar", type=Path, default=PROJECT / "target/flomd.jar")
    arguments = parser.parse_args()

    with contextlib.ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        service = Service(arguments.jar, folder)
        stack.callback(service.kill)
        service.await_ready()

        def passes(title: str, scenario: Scenario, client: str) -> bool:
            own_folder = Path(tempfile.mkdtemp(dir=folder))
            with Stage(service, client, f"/{title}", own_folder) as stage:
                try:
                    scenario.run(stage)
                    stage.verify()
                except Exception:
                    print(f"FAILED {title}\n{traceback.format_exc()}{stage.output()}", flush=True)
                    return False
            return True

        # The scenarios for all clients restart a server and take longest, so they start first.
        ordered = sorted(SCENARIOS, key=lambda scenario: "all" not in scenario.clients)
        runs = []
        for alone in (False, True):
            with ThreadPoolExecutor(1 if alone else CONCURRENCY) as executor:
                runs += [
                    executor.submit(passes, title, scenario, client)
                    for scenario in ordered
                    for client in scenario.clients
                    if scenario.alone == alone
                    if arguments.pattern in (title := f"{client}:{scenario.run.__name__}")
                    or arguments.pattern == scenario.run.__module__
                ]
    passed = sum(run.result() for run in runs)
    print(f"clients: {passed} passed, {len(runs) - passed} failed")
    return 0 if runs and passed == len(runs) else 1


if __name__ == "__main__":
    sys.exit(main())
