"""Scenarios for what surrounds the libraries in real programs: pools, time limits, test tools and saved files."""

from __future__ import annotations

import contextlib
import http.client
import json
import os
import shutil
import signal
import time

from proxy import Forward, Response
from scenarios_of_packages import TOOLS_PYTHON, run
from service import CLIENT_TOKEN, CLIENTS, TIMEOUT
from stage import PROGRAMS, PYTHON, Program, Stage, scenario

CELERY_TASKS = int(os.environ.get("CELERY_TASKS", "200"))


def habit(stage: Stage, name: str, *arguments: str, url: str | None = None) -> Program:
    command = (*PYTHON, str(PROGRAMS / "worker_habits.py"), name, stage.name, *arguments)
    return stage.run(*command, FLOM_URL=url or stage.service.url)


def contract(stage: Stage, kind: str, url: str) -> Program:
    command = ("node", PROGRAMS / "contract.mjs") if stage.client == "node" else (*PYTHON, PROGRAMS / "contract.py")
    return stage.run(*map(str, command), kind, stage.name, FLOM_URL=url)


@scenario("python")
def calls_that_keep_the_interpreter_lock_do_not_cost_the_lease(stage: Stage) -> None:
    assert habit(stage, "long_calls").status() == 0


@scenario("python")
def a_pickled_client_has_one_lease_in_each_process(stage: Stage) -> None:
    assert habit(stage, "process_pool", url=stage.proxy.url).status() == 0
    assert len({seen.secret for seen in stage.proxy.seen if seen.operation == "acquire"}) == 2


@scenario("python")
def hooks_and_pop_all_release_the_block_of_their_thread(stage: Stage) -> None:
    assert habit(stage, "moved_blocks").status() == 0


@scenario("python", alone=True)
def a_time_limit_at_any_call_is_raised_and_leaks_no_lock(stage: Stage) -> None:
    assert habit(stage, "limit_at_each_call").status() == 0


@scenario("python")
def a_time_limit_is_not_taken_for_the_timeout_of_a_socket(stage: Stage) -> None:
    assert habit(stage, "timeout_errors").status() == 0


@scenario("python", alone=True)
def the_time_limits_of_celery_stop_each_task_and_leak_no_lock(stage: Stage) -> None:
    shutil.copy(PROGRAMS / "time_limits.py", stage.folder)
    command = (TOOLS_PYTHON, "time_limits.py", str(CELERY_TASKS))
    output = run(stage, *command, PYTHONPATH=str(CLIENTS / "python/src"), FLOM_URL=stage.service.url)
    assert json.loads(output) == {"stopped": CELERY_TASKS}, output


@scenario("asyncio")
def tasks_send_many_requests_at_once_to_a_distant_server(stage: Stage) -> None:
    under_way: list[Forward] = []
    counts = []

    def distant(forward: Forward) -> Response:
        under_way.append(forward)
        counts.append(len(under_way))
        time.sleep(1)
        under_way.remove(forward)
        return forward()

    stage.proxy.always = distant
    assert habit(stage, "many_tasks", "1", url=stage.proxy.url).status() == 0
    assert 32 <= max(counts) <= 65, max(counts)


@scenario("python")
def a_child_that_gevent_has_forked_neither_renews_nor_loses_the_lock_of_its_parent(stage: Stage) -> None:
    script = """if True:
        from gevent import monkey; monkey.patch_all()
        import flomd, os, signal, sys, time
        with flomd.Client(ttl=8).lock(sys.argv[1], on_lost=lambda error: os._exit(1)):
            if os.fork() == 0:
                signal.signal(signal.SIGTERM, lambda *_: os._exit(os.write(1, b'{"event": "alive"}')))
                print('{"event": "forked"}', flush=True)
            time.sleep(120)"""
    parent = stage.run(str(TOOLS_PYTHON), "-c", script, stage.name, FLOM_URL=stage.service.url)
    parent.expect("forked")
    assert not stage.rival(wait="9s").holds
    parent.process.kill()
    rival = stage.rival(wait="1m")
    os.killpg(parent.process.pid, signal.SIGTERM)
    assert rival.holds
    parent.expect("alive")


@scenario("python")
def the_lease_is_kept_under_freezegun(stage: Stage) -> None:
    script = """if True:
        import freezegun, sys, time
        with freezegun.freeze_time("2001-01-01") as clock:
            import flomd
            with flomd.Client(ttl=8).lock(sys.argv[1]) as held:
                clock.move_to("2101-01-01")
                held.check()
                time.sleep(9)"""
    assert stage.run(str(TOOLS_PYTHON), "-c", script, stage.name).status() == 0


@scenario()
def the_real_client_keeps_the_contract(stage: Stage) -> None:
    program = contract(stage, "real", stage.service.url)
    program.expect("revoke")
    stage.service.revoke(stage.name)
    assert program.status() == 0


@scenario()
def the_fake_client_keeps_the_contract_and_refuses_the_rest(stage: Stage) -> None:
    assert contract(stage, "fake", stage.proxy.url).status() == 0
    assert not stage.proxy.seen


@scenario()
def files_as_editors_save_them_work_or_are_refused_with_the_cause(stage: Stage) -> None:
    url, saved = stage.new_proxy(stage.new_tls()).url, stage.folder / "saved.pem"
    text = "# Zürich\n\ufeff" + (stage.folder / "ca.pem").read_text()
    for encoding in ("utf-8-sig", "utf-16", "utf-16-be"):
        saved.write_bytes(text.replace("\n", "\r\n").encode(encoding))
        stage.driver(url=url, caFile=str(saved), token=f"\ufeff{CLIENT_TOKEN}\r\n").enter(stage.name, shared=True)
    driver = stage.driver(token=CLIENT_TOKEN.encode("utf-16").decode(errors="replace"))
    driver.request(stage.name)
    assert "UTF-16" in driver.expect("error")["message"]
    assert stage.driver(url=url, caFile=str(stage.folder / "ca.key")).status() == 1
    assert "ca.key contains no PEM certificate" in stage.output()


@scenario("http")
def the_event_stream_tells_nginx_not_to_buffer_it(stage: Stage) -> None:
    secret = os.urandom(16).hex()
    stage.service.request("POST", "/api/v1/lease", secret=secret)
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", stage.service.port, timeout=TIMEOUT)) as connection:
        headers = {"Authorization": f"Bearer {CLIENT_TOKEN}", "Flom-Lease": secret}
        connection.request("GET", "/api/v1/lease/events", headers=headers)
        assert connection.getresponse().getheader("X-Accel-Buffering") == "no"
