"""Jobs that run once per period. Most scenarios name their runs, so that no period can end in the middle of them."""

from __future__ import annotations

import json
import re
import time
from datetime import datetime, timedelta, timezone

from proxy import Delay, drop_request, drop_response, repeat_request, respond
from scenarios_of_packages import TOOLS_PYTHON, run
from service import CLIENTS, TIMEOUT, Json, eventually
from stage import PROGRAMS, PYTHON, SHORT_TTL_MS, Stage, scenario

ALL = ("python", "asyncio", "node")
SHORT_TTL = SHORT_TTL_MS / 1000
NO_ROUTE = respond(404, '{"type": "urn:flomd:problem:no-such-route", "detail": "no such endpoint"}')
DRAINING = respond(503, '{"type": "urn:flomd:problem:not-ready", "detail": "the server is shutting down"}')
# Node reports the errors of such a call as warnings, because it has neither a run ID nor onError.
WARNING: Json = {"run": None, "period": "0 3 1 jul *", "warns": True}


class Caller:
    """A process that calls the job with the stage's name."""

    def __init__(self, stage: Stage, **options: object) -> None:
        node = stage.client == "node"
        command = ("node", f"{PROGRAMS}/job_driver.mjs") if node else (*PYTHON, f"{PROGRAMS}/job_driver.py")
        self._name = stage.name
        self.program = stage.run(*command, stage.client, json.dumps(options))
        self.send, self.expect = self.program.send, self.program.expect

    def call(self, **options: object) -> None:
        self.send("call", **{"name": self._name, "run": "a", **options})

    def start(self, **options: object) -> None:
        self.call(**options)
        self.expect("working")

    def finish(self) -> None:
        self.send("return")
        self.expect("returned", result="done")

    def skip(self, **options: object) -> None:
        self.call(**options)
        self.expect("returned", result=None)

    def fail(self, error: str, text: str, **options: object) -> None:
        self.call(**options)
        assert text in self.expect("error", type=error)["message"]

    def fake(self, method: str, *arguments: str) -> object:
        self.send("fake", method=method, arguments=arguments)
        return self.expect("fake").get("result")

    def warnings(self, ignored: str | None = "timed out", status: int = 0) -> list[str]:
        """End the process, and return what it has logged, by default except that the server is slow."""
        self.send("exit")
        assert self.program.status() == status
        lines = [line for line in self.program.output if not line.startswith(("{", "(Use "))]
        return [line for line in lines if ignored is None or not re.search(ignored, line)]


def outcomes(stage: Stage) -> list[str]:
    return [attempt["outcome"] for attempt in reversed(stage.service.job(stage.name)["runs"])]


@scenario(*ALL)
def the_server_and_the_fake_decide_alike_about_a_job(stage: Stage) -> None:
    for is_fake in (False, True):
        caller = Caller(stage, fake=is_fake)
        caller.start()
        caller.fail("LockBusyError", "the run for a is under way", wait=0)
        caller.fail("JobFailedError", "the run for b cannot start", run="b", wait=1)
        caller.send("raise")
        caller.expect("error", type="LockBusyError")
        caller.fail("JobFailedError", "more retries")
        caller.start(retries=1)
        caller.send("cancel")
        caller.expect("cancelled")
        caller.fail("JobFailedError", "more retries", retries=1)
        caller.start(retries=2)
        caller.finish()
        caller.skip()
        assert (caller.fake("outcomes", stage.name) if is_fake else outcomes(stage)) == [
            "failed",
            "failed",
            "succeeded",
        ]
        assert caller.warnings() == []
    assert stage.is_free()


@scenario(*ALL)
def a_job_that_returns_after_a_loss_is_not_done(stage: Stage) -> None:
    caller = Caller(stage, fake=True)
    caller.start(run=None, period="day")
    caller.fake("revoke", stage.name)
    caller.send("return")
    caller.expect("error", type="LockLostError", reason="revoked")
    caller.fail("JobFailedError", "more retries", run=None, period="day")
    caller.fake("next_period")
    caller.start(run=None, period="day")
    caller.finish()
    assert caller.fake("outcomes", stage.name) == ["lost", "succeeded"]


@scenario()
def a_job_is_lost_when_its_process_ends_or_its_hold_time_expires(stage: Stage) -> None:
    exiting, terminated, hanging = (Caller(stage, ttl=SHORT_TTL) for _ in range(3))
    exiting.start(name=f"{stage.name}/exit")
    exiting.send("exit")
    terminated.start(name=f"{stage.name}/term")
    terminated.program.process.terminate()
    hanging.start(name=f"{stage.name}/hang", hold=SHORT_TTL)

    def latest() -> list[str]:
        return [stage.service.job(f"{stage.name}/{end}")["runs"][0]["outcome"] for end in ("exit", "term", "hang")]

    eventually("the losses", lambda: latest() == ["lost"] * 3)
    hanging.send("return")
    hanging.expect("error", type="LockLostError")
    # Work that ends after its hold time corrects the record, as flom does.
    assert latest() == ["lost", "lost", "failed"]


@scenario()
def a_job_has_the_calendar_of_its_time_zone(stage: Stage) -> None:
    caller = Caller(stage)
    for hours in (-12, 14):
        start = datetime.now(timezone(timedelta(hours=hours))) - timedelta(hours=1)
        caller.start(run=None, period=f"day@{start:%H:%M}", timezone=f"Etc/GMT{-hours:+}", overdue_after=7200)
        caller.finish()
        job = stage.service.job(stage.name)
        assert (job["runs"][0]["id"], job["overdueAfterMillis"]) == (str(start.date()), 7_200_000)


@scenario()
def an_early_tick_has_the_offset_of_the_time_that_it_means(stage: Stage) -> None:
    expected = ["2027-03-28T01:59:54.000+01:00", "2027-03-28T02:59:59.998+02:00", "2027-10-31T01:59:59.998+01:00"]
    times = [round(datetime.fromisoformat(text).timestamp() * 1000) for text in expected]
    python = f"from flomd._once import local_time\nfor ms in {times}: print(local_time(ms / 1000, None))"
    node = f"for (ms of {times}) console.log(require('{CLIENTS}/node/src/job-parameters.js').localTime(ms))"
    command = ("node", "-e", node) if stage.client == "node" else (*PYTHON, "-c", python)
    assert run(stage, *command, TZ="Europe/Rome", PYTHONPATH=f"{CLIENTS}/python/src").split() == expected


@scenario(*ALL)
def a_job_runs_once_although_messages_are_lost_or_repeated(stage: Stage) -> None:
    stage.proxy.once("job/check", drop_request, drop_response)
    for step in ("job/begin", "job/end"):
        stage.proxy.once(step, drop_request, drop_response, repeat_request)
    caller = Caller(stage)
    caller.start()
    caller.finish()
    assert outcomes(stage) == ["succeeded"]


@scenario(*ALL)
def a_job_waits_for_a_server_longer_than_a_lock_without_a_wait(stage: Stage) -> None:
    draining = stage.new_proxy()
    draining.once("open", *[DRAINING] * 1000)
    stage.proxy.always = drop_request
    callers = [Caller(stage), Caller(stage, url=draining.url)]
    for number, caller in enumerate(callers):
        caller.call(name=f"{stage.name}/{number}")
    eventually("both calls", lambda: stage.proxy.seen and draining.count("open"))
    time.sleep(12)
    stage.proxy.always = None
    draining.pending.clear()
    for caller in callers:
        caller.expect("working")
        caller.finish()
    assert "is waiting" in callers[0].warnings(ignored=None)[0]


@scenario()
def an_attempt_that_times_out_after_its_outage_causes_no_warning(stage: Stage) -> None:
    caller, delay = Caller(stage), Delay()
    caller.start()
    caller.finish()
    stage.proxy.once("job/check", delay.request)
    caller.call()
    assert delay.reached.wait(TIMEOUT)
    caller.skip()
    caller.expect("returned", result=None)
    delay.end()
    assert "is waiting" not in "".join(caller.warnings(ignored=None))


@scenario(*ALL)
def a_success_is_reported_after_an_outage_that_outlasts_the_lease(stage: Stage) -> None:
    caller = Caller(stage, ttl=SHORT_TTL)
    caller.start()
    stage.proxy.always = drop_request
    caller.send("return")
    eventually("the end of the lease", lambda: outcomes(stage) == ["lost"])
    stage.proxy.always = None
    caller.expect("returned", result="done")
    assert outcomes(stage) == ["succeeded"]


@scenario(*ALL)
def a_report_that_fails_does_not_hide_what_the_work_did(stage: Stage) -> None:
    caller = Caller(stage)
    stage.proxy.once("job/end", respond(409, '{"type": "job-refused"}'))
    caller.start()
    caller.finish()
    caller.start(run="b")
    stage.proxy.once("job/end", DRAINING)
    caller.send("cancel")
    caller.expect("cancelled")
    eventually("the release", stage.is_free)
    assert outcomes(stage) == ["lost", "failed"]
    refused, delayed = caller.warnings()
    assert "was not stored" in refused and "is not stored yet" in delayed


def stop_waiting_for_report(stage: Stage, caller: Caller) -> None:
    stage.proxy.always = drop_request
    caller.send("return")
    eventually("the report", lambda: stage.proxy.count("job/end"))
    if stage.client != "python":
        caller.send("cancel")
    caller.expect("cancelled" if stage.client == "asyncio" else "returned")


@scenario("asyncio", "node")
def the_release_of_a_job_waits_for_the_report_that_its_call_has_left_behind(stage: Stage) -> None:
    caller = Caller(stage, ttl=120)
    caller.start()
    stop_waiting_for_report(stage, caller)
    stage.proxy.once("job/end", DRAINING, drop_request)
    stage.proxy.always = None
    eventually("the release", stage.is_free)
    assert outcomes(stage) == ["succeeded"]
    operations = [seen.operation for seen in stage.proxy.seen]
    assert "job/end" not in operations[operations.index("release") :]


@scenario("asyncio", "node")
def a_job_is_released_if_its_report_is_refused_in_the_background(stage: Stage) -> None:
    caller = Caller(stage, ttl=600)
    caller.start()
    stop_waiting_for_report(stage, caller)
    stage.proxy.once("job/end", DRAINING, respond(409, '{"type": "job-refused"}'))
    stage.proxy.always = None
    eventually("the release", stage.is_free)
    assert "was not stored" in "".join(caller.warnings())


@scenario(*ALL)
def the_report_of_a_job_outlasts_both_its_call_and_its_lease(stage: Stage) -> None:
    caller = Caller(stage, ttl=SHORT_TTL, timeout=SHORT_TTL)
    caller.start()
    stop_waiting_for_report(stage, caller)
    eventually("the end of the lease", lambda: outcomes(stage) == ["lost"])
    stage.proxy.once("job/end", *[DRAINING] * 1000)
    stage.proxy.always = None
    # This call may be the first to learn that the lease is over.
    caller.start(name=f"{stage.name}-other")
    stage.proxy.pending.clear()
    eventually("the correction", lambda: outcomes(stage) == ["succeeded"])


@scenario()
def an_exiting_process_warns_of_the_outcome_of_a_job_instead_of_waiting(stage: Stage) -> None:
    caller = Caller(stage, timeout=600)
    if stage.client == "node":
        caller.start()
        caller.send("abort")
    else:
        caller.start(daemon=False)
    stage.proxy.always = drop_request
    caller.send("return")
    assert caller.program.process.stdin
    caller.program.process.stdin.close()
    assert caller.program.status() == 0
    assert "no server has confirmed the outcome of the job" in stage.output()


@scenario("node")
def an_abort_neither_rejects_the_call_of_a_job_nor_fails_finished_work(stage: Stage) -> None:
    caller, cut_off = Caller(stage), Caller(stage, url=stage.dead_url())
    caller.start(**WARNING, name=f"{stage.name}-finished")
    caller.send("abort")
    caller.finish()
    assert stage.service.job(f"{stage.name}-finished")["runs"][0]["outcome"] == "succeeded"
    caller.start(**WARNING)
    caller.send("cancel")
    caller.expect("returned", result=None)
    assert outcomes(stage) == ["failed"]
    (warning,) = caller.warnings(status=1)
    assert "aborted during its work" in warning
    cut_off.call(**WARNING)
    cut_off.send("abort")
    cut_off.expect("returned", result=None)
    assert cut_off.warnings(ignored="is waiting") == []


@scenario("asyncio", "node")
def a_job_that_is_cancelled_before_its_work_uses_up_no_attempt(stage: Stage) -> None:
    caller = Caller(stage)
    stage.proxy.once("job/begin", *[drop_response] * 1000)
    caller.call()
    eventually("the beginning", lambda: outcomes(stage))
    caller.send("cancel")
    caller.expect("cancelled")
    stage.proxy.pending.clear()
    assert outcomes(stage) == ["not-started"]
    stage.proxy.once("job/begin", *[drop_response] * 1000)
    stage.proxy.once("job/cancel", DRAINING)
    caller.call(run="b")
    eventually("the second beginning", lambda: "running" in outcomes(stage))
    caller.send("cancel")
    caller.expect("cancelled")
    eventually("the release", stage.is_free)
    stage.proxy.pending.clear()
    assert set(outcomes(stage)) == {"not-started"}


@scenario()
def only_an_infrequent_job_and_the_locks_that_it_takes_have_the_long_lease(stage: Stage) -> None:
    command = (
        ("node", f"{PROGRAMS}/job_leases.mjs") if stage.client == "node" else (*PYTHON, f"{PROGRAMS}/job_leases.py")
    )
    short = ("minute", "4m", "* * * * *", "*/4 9-17 * * mon-fri", "30,0,34 3 * * *")
    long = ("5m", "day", "*/5 * * * *", "*/7 * * * *", "0,58 3 * * *", "0 3 * * *")
    periods = json.dumps([(period, 30 if period in short else 120) for period in short + long])
    program, seen = stage.run(*command, stage.name, periods, FLOM_URL=stage.service.url), set()
    while "stated" not in seen:
        ttls = program.expect("holding")["ttls"]
        for part, seconds in ttls.items():
            assert stage.service.has_ttl(f"{stage.name}/{part}", seconds), part
        seen.update(ttls)
        program.send("continue")
    assert program.status() == 0


@scenario("python", "node")
def the_server_and_the_fake_refuse_the_same_jobs(stage: Stage) -> None:
    periods = (
        "day Daily @weekly @Midnight @yearly dayly 1d 2d 24h 48h 5h 6H 7m 15m 15M 15MIN 90m 45m 0m 30s 168h 00015m"
    )
    periods += " hour@:30 hour@1:00 hour@:60 15m@:14 15m@:15 day@ day@24:00 day@3:00 day@3 day@1:00@ minute@:01 week@su"
    periods += " week@Sunday week@sundays week@sun,23:00 week@sun, week@1 month@28,23:59 month@29 month@0 month@0,23:00"
    cases: list[Json] = [{"period": period} for period in ("", "2 hours", " day", "day\n", *periods.split())]
    expressions = (
        "0 3 * * Mon-FRI|00 3 */2 jan,12 7|0 3 * * sun-tue|0 3 * *|0 0 3 * * *|60 3 * * *|5/10 3 * * *|0 3 L * *"
    )
    expressions += "|*/0 3 * * *|0 22-2 * * *|0 3 1, * *|0 3 0 * *|0 3 * * 8|0 3 * * monday|0 3 * mon *|*"
    cases += [{"period": expression} for expression in expressions.split("|")]
    cases += [{"run": run} for run in ("a b", "ä", "a\n", "a" * 100, "a" * 101, "._:/+=@-")]
    cases += [{"reason": reason} for reason in ("", " ", "a" * 200, "a" * 201)]
    cases += [{"name": ""}, {"name": f"{stage.name[1:]} a.b[2]"}, {"hold": 0}, {"hold": -1}]
    cases += [{"overdue_after": 86_400_000 + extra} for extra in (0, 1)]

    def verdict(caller: Caller, case: Json) -> object:
        caller.call(**case)
        event = caller.program.next_event()
        if event["event"] == "working":
            caller.finish()
        return event["event"], event.get("type"), event.get("message", "").partition(" ")[0] == "period"

    real, fake = Caller(stage), Caller(stage, fake=True)
    for number, case in enumerate(cases):
        named = {"name": f"{stage.name}/{number}", **case}
        assert verdict(real, named) == verdict(fake, named), case


@scenario()
def the_fake_forgets_its_records_on_request(stage: Stage) -> None:
    caller = Caller(stage, fake=True)
    for _ in range(2):
        caller.start()
        caller.finish()
        assert caller.fake("outcomes", stage.name) == ["succeeded"]
        caller.fake("reset")


@scenario(*ALL)
def a_job_runs_if_its_call_overtakes_the_report_of_the_previous_run(stage: Stage) -> None:
    previous, caller = Caller(stage, url=stage.service.url), Caller(stage)
    previous.start()
    caller.call(run="b", wait=600)
    eventually("a second question", lambda: stage.proxy.count("job/check") > 1)
    previous.finish()
    caller.expect("working")
    caller.finish()
    assert outcomes(stage) == ["succeeded", "succeeded"]


@scenario("node")
def an_error_of_a_job_does_not_reject_its_call_but_fails_the_process_of_a_real_client(stage: Stage) -> None:
    caller, cut_off = Caller(stage, fake=True), Caller(stage, url=stage.dead_url(), timeout=0.5)
    caller.start(**WARNING)
    caller.fake("next_period")
    caller.skip(**WARNING, wait=0.1)
    caller.send("raise")
    caller.expect("error", type="LockBusyError")
    caller.start(**WARNING)
    caller.fake("revoke", stage.name)
    caller.send("return")
    caller.expect("returned", result=None)
    caller.skip(**WARNING)
    cut_off.skip(**WARNING)
    warnings = "".join(caller.warnings() + cut_off.warnings(ignored=None, status=1))
    assert re.findall(r"ended with (\w+)Error", warnings) == ["JobFailed", "LockLost", "JobFailed", "Unavailable"]


@scenario("node")
def a_call_with_a_run_id_rejects_if_its_work_is_still_owed(stage: Stage) -> None:
    caller, cut_off = Caller(stage, fake=True), Caller(stage, url=stage.dead_url(), timeout=0.5)
    cut_off.call(warns=True)
    cut_off.expect("error", type="UnavailableError")
    caller.start(warns=True)
    caller.send("cancel")
    caller.expect("cancelled")
    caller.fail("JobFailedError", "more retries", warns=True)
    caller.start(run="b", warns=True)
    caller.fake("revoke", stage.name)
    caller.send("return")
    caller.expect("error", type="LockLostError")
    caller.fake("make_busy", stage.name)
    caller.fail("LockBusyError", "could not start", run="c", wait=0, warns=True)
    caller.call(run="c", warns=True)
    caller.send("abort")
    caller.expect("cancelled")
    assert caller.warnings() == []


@scenario("node")
def a_mistake_in_the_settings_rejects_the_call_of_a_job_but_a_full_table_does_not(stage: Stage) -> None:
    caller = Caller(stage)
    caller.fail("RefusedError", "period = dayly is invalid", **{**WARNING, "period": "dayly"})
    stage.proxy.once("job/check", respond(403, '{"type": "urn:flomd:problem:denied", "detail": "no access"}'))
    caller.fail("RefusedError", "no access", **WARNING)
    stage.proxy.once("job/check", respond(429, '{"type": "urn:flomd:problem:at-limit", "detail": "no room"}'))
    caller.skip(**WARNING)
    (warning,) = caller.warnings(status=1)
    assert "no room" in warning


@scenario()
def a_job_says_why_it_cannot_run(stage: Stage) -> None:
    old = stage.new_proxy()
    old.always = NO_ROUTE
    caller = Caller(stage, url=[old.url, stage.proxy.url])
    caller.fail("RefusedError", "period = 7m is invalid", period="7m")
    caller.fail("TypeError", "period must be", run=None)
    caller.fail("TypeError", "keep", keep=1)
    invalid: list[Json] = [{"retries": 101}, {"overdue_after": -1}, {"wait": -1}, {"timezone": "Europe/Nowhere"}]
    for options in invalid:
        caller.call(**options)
        assert str(*options.values()) in caller.expect("error")["message"]
    stage.proxy.once("job/check", respond(200, '{"state": "late", "detail": "the period ended"}'), NO_ROUTE)
    caller.fail("UnavailableError", "the period ended")
    caller.fail("RefusedError", "scheduled jobs over HTTP; check the URL, or upgrade the server to flomd 1.3.0")
    assert outcomes(stage) == []


@scenario("python")
def a_decorated_job_looks_like_its_function(stage: Stage) -> None:
    run(
        stage,
        TOOLS_PYTHON,
        PROGRAMS / "job_decorator.py",
        PYTHONPATH=f"{CLIENTS}/python/src",
        DEAD_URL=stage.dead_url(),
    )
