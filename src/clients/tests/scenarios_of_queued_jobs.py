"""Scheduled jobs that wait for their lock. job_situations.py has the rules that all clients share."""

from __future__ import annotations

import json
import math
import re
import time

from proxy import drop_request
from scenarios_of_jobs import ALL, Caller, outcomes
from scenarios_of_packages import run
from service import CLIENTS, Json, eventually
from stage import PYTHON, Stage, scenario


@scenario(*ALL)
def a_queued_job_keeps_its_one_request_while_it_asks_about_its_run(stage: Stage) -> None:
    rival, caller = stage.rival(), Caller(stage, url=stage.service.url)
    caller.call()
    (first,) = eventually("the waiter", lambda: stage.service.waiters(stage.name))
    time.sleep(4)
    (later,) = stage.service.waiters(stage.name)
    assert later["since"] == first["since"]
    rival.release()
    caller.expect("working")
    caller.finish()
    assert caller.warnings() == []


@scenario(*ALL)
def a_job_whose_wait_ends_says_that_its_run_is_under_way(stage: Stage) -> None:
    caller = Caller(stage)
    yearly: Json = {"run": None, "period": "0 3 1 jul *"}
    caller.start(**yearly)
    for wait, reason in ((0, "busy"), (0.5, "timed-out")):
        caller.call(wait=wait, **yearly)
        message = caller.expect("error", type="LockBusyError", reason=reason)["message"]
        assert re.search("is under way, and .* is held by .*; a call without a stated wait would skip", message)
    assert not stage.service.waiters(stage.name)


@scenario(*ALL)
def an_outage_does_not_count_against_the_wait_of_a_job(stage: Stage) -> None:
    rival, caller = stage.rival(), Caller(stage)
    caller.call(wait=8)
    eventually("the waiter", lambda: stage.service.waiters(stage.name))
    stage.proxy.always = drop_request
    time.sleep(10)
    stage.proxy.always, questions = None, stage.proxy.count("job/check")
    eventually("further questions", lambda: stage.proxy.count("job/check") > questions + 1)
    rival.release()
    caller.expect("working")


@scenario(*ALL)
def a_queued_job_waits_for_a_server_only_as_long_as_any_other_call(stage: Stage) -> None:
    stage.rival()
    caller = Caller(stage, timeout=6)
    caller.call(wait=600)
    eventually("the waiter", lambda: stage.service.waiters(stage.name))
    stage.proxy.always = drop_request
    caller.expect("error", type="UnavailableError")
    stage.proxy.always = None
    eventually("the withdrawal", lambda: not stage.service.waiters(stage.name))


@scenario("asyncio", "node")
def a_job_that_is_cancelled_in_the_queue_leaves_it(stage: Stage) -> None:
    stage.rival()
    caller = Caller(stage)
    caller.call()
    eventually("some questions", lambda: stage.proxy.count("job/check") > 2)
    caller.send("cancel")
    caller.expect("cancelled")
    assert not stage.service.waiters(stage.name) and outcomes(stage) == []


@scenario("python")
def an_exiting_interpreter_does_not_wait_a_minute_for_a_queued_job(stage: Stage) -> None:
    stage.rival()
    caller = Caller(stage)
    caller.call(daemon=False)
    caller.send("exit")
    caller.expect("error", 50, type="LockBusyError")


@scenario(*ALL)
def calls_with_different_run_ids_take_turns(stage: Stage) -> None:
    caller = Caller(stage)
    caller.start()
    caller.call(run="b")
    time.sleep(13)
    caller.send("return")
    assert {caller.program.next_event()["event"] for _ in range(2)} == {"returned", "working"}
    caller.finish()
    assert outcomes(stage) == ["succeeded", "succeeded"]


@scenario("python", "node")
def a_call_with_a_run_id_outwaits_the_lease_of_a_killed_holder_and_says_why(stage: Stage) -> None:
    holder, caller = Caller(stage, ttl=70), Caller(stage)
    holder.start()
    holder.program.kill()
    caller.call(run="b")
    caller.expect("working")
    caller.finish()
    assert outcomes(stage) == ["lost", "succeeded"]
    (warning,) = (line for line in caller.warnings() if "stopped renewing" in line)
    assert stage.name in warning and "job_driver" in warning


@scenario(*ALL)
def a_call_behind_a_live_holder_gives_no_warning(stage: Stage) -> None:
    holder, caller = Caller(stage, ttl=15), Caller(stage)
    holder.start()
    caller.call(run="b")
    eventually("questions across several renewals", lambda: stage.proxy.count("job/check") > 20)
    holder.finish()
    caller.expect("working")
    caller.finish()
    assert caller.warnings() == []


@scenario()
def the_wait_of_a_job_ends_two_seconds_before_its_period(stage: Stage) -> None:
    cases = [
        ("15m", "2027-01-05T10:14:00.000+05:45", 58),
        ("hour", "2027-01-05T10:14:00.000+05:45", 30 * 60 + 58),
        ("minute", "2027-01-05T10:14:56.000+00:00", 62),
        ("day@20:00", "2027-01-05T19:00:00.000-08:00", 3598),
        ("week@sun", "2027-01-09T23:00:00.000+01:00", 3598),
        ("month@15", "2027-01-14T23:00:00.000+01:00", 3598),
        ("month", "2027-02-01T00:00:00.000+01:00", 28 * 86_400 - 2),
    ]
    jobs = json.dumps([{"period": period, "began": began} for period, began, _ in cases])
    python = f"from flomd._period import *\nfor job in {jobs}: print(time_in_period(dict(job, runId=None))())"
    node = f"for (job of {jobs}) console.log(require('{CLIENTS}/node/src/period.js').timeInPeriod(job)() / 1000)"
    command = ("node", "-e", node) if stage.client == "node" else (*PYTHON, "-c", python)
    times = run(stage, *command, PYTHONPATH=f"{CLIENTS}/python/src").split()
    assert [math.ceil(float(seconds)) for seconds in times] == [seconds for _, _, seconds in cases]
