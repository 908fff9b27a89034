"""Scenarios for the one lease of a client and its event stream."""

from __future__ import annotations

import signal

from proxy import Delay, drop_request
from relay import Relay
from scenarios import await_waiter
from service import PROJECT, eventually
from stage import DRIVERS, PROGRAMS, PYTHON, SHORT_TTL_MS, Program, Stage, scenario

# No renewal happens during a scenario, so only the event stream can bring news.
LONG_TTL_MS = 3_600_000
# The crowd sends over 30,000 requests.
CROWD_TIMEOUT = 600


def program(stage: Stage, name: str, url: str | None = None) -> Program:
    command = ("node", PROGRAMS / "habits.mjs") if stage.client == "node" else (*PYTHON, PROGRAMS / "habits.py")
    return stage.run(*map(str, command), name, stage.name, FLOM_URL=url or stage.service.url)


@scenario("node")
def synchronous_steps_keep_the_lock(stage: Stage) -> None:
    assert program(stage, "steps").status() == 0


@scenario(alone=True)
def ten_thousand_waiters_and_a_thousand_holders_need_few_threads_and_sockets(stage: Stage) -> None:
    crowd = program(stage, "crowd")
    counts = crowd.expect("counted", CROWD_TIMEOUT)
    print(stage.client, counts, flush=True)
    assert counts["threads"] <= 10
    assert counts["sockets"] <= 20
    assert crowd.status(CROWD_TIMEOUT) == 0


@scenario()
def a_holder_learns_of_a_restart_without_a_renewal_and_a_limit_is_not_busy(stage: Stage) -> None:
    service = stage.new_service("--flom.locking.max-resources=1")
    driver, second = stage.driver(url=service.url, ttlMs=LONG_TTL_MS), stage.driver(url=service.url)
    driver.enter(stage.name)
    second.request(stage.name + "-2", waitMs=0)
    assert "max-resources" in second.expect("error", type="RefusedError")["message"]
    service.kill()
    service.start()
    service.await_ready()
    driver.expect_loss("lease-over")


@scenario(*DRIVERS)
def grants_and_revocations_arrive_without_a_renewal(stage: Stage) -> None:
    rival = stage.rival()
    driver = stage.driver(url=stage.service.url, ttlMs=LONG_TTL_MS)
    driver.request(stage.name)
    await_waiter(stage)
    rival.release()
    driver.expect("held")
    stage.service.revoke(stage.name)
    assert "seems stuck" in driver.expect_loss("revoked")["detail"]


@scenario()
def the_stream_does_not_renew_the_lease_of_a_frozen_client(stage: Stage) -> None:
    driver = stage.driver(url=stage.service.url, ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name)
    driver.process.send_signal(signal.SIGSTOP)
    assert stage.rival(wait="1m").holds


@scenario()
def a_loss_is_found_although_the_stream_is_buffered_and_the_server_has_forgotten_it(stage: Stage) -> None:
    relay = stage.enter_context(Relay(stage.service.port))
    relay.buffers_streams = True
    holder = program(stage, "churn", relay.url)
    holder.expect("begun")
    stage.service.revoke(stage.name)
    holder.send("continue")
    holder.expect("lost")


@scenario()
def silent_idle_connections_do_not_cost_the_lock(stage: Stage) -> None:
    relay = stage.enter_context(Relay(stage.service.port))
    holder = program(stage, "burst", relay.url)
    holder.expect("begun")
    relay.forget()
    assert not stage.rival(wait="16s").holds
    holder.send("leave")
    holder.expect("left")


@scenario("python")
def a_holder_needs_no_new_thread_to_renew_its_lock_or_to_report_its_loss(stage: Stage) -> None:
    holder = program(stage, "threadless")
    holder.expect("begun")
    assert not stage.rival(wait=f"{SHORT_TTL_MS + 500}ms").holds
    stage.service.revoke(stage.name)
    holder.expect("lost")


@scenario()
def a_failed_release_is_repeated_in_the_background(stage: Stage) -> None:
    driver = stage.driver(ttlMs=LONG_TTL_MS, timeoutMs=3000)
    driver.enter(stage.name, waitMs=60_000)
    stage.proxy.always = drop_request
    driver.leave()
    stage.proxy.always = None
    eventually("the release", stage.is_free)


@scenario()
def a_silent_server_is_given_up_after_the_timeout(stage: Stage) -> None:
    stage.proxy.always = Delay().request
    driver = stage.driver()
    driver.request(stage.name, waitMs=0)
    driver.expect("error", type="UnavailableError")
    assert len(stage.proxy.seen) <= 2


@scenario()
def a_dead_waiter_leaves_the_queue_and_starts_no_keep_time(stage: Stage) -> None:
    rival = stage.rival()
    driver = stage.driver(url=stage.service.url, ttlMs=SHORT_TTL_MS)
    driver.request(stage.name, keepMs=LONG_TTL_MS)
    await_waiter(stage)
    driver.kill()
    rival.release()
    assert stage.rival(wait="1m").holds


@scenario()
def deadlocks_are_errors_but_concurrent_tasks_are_not(stage: Stage) -> None:
    assert program(stage, "deadlocks").status() == 0


@scenario()
def the_idioms_of_the_language_work_or_are_refused(stage: Stage) -> None:
    assert program(stage, "idioms").status() == 0


@scenario()
def a_holder_can_be_named_and_can_extend_its_hold_time(stage: Stage) -> None:
    assert program(stage, "extend").status() == 0


@scenario("python")
def a_block_releases_only_what_it_acquired(stage: Stage) -> None:
    assert program(stage, "blocks").status() == 0


@scenario()
def a_text_means_the_same_lock_as_in_all_other_clients(stage: Stage) -> None:
    driver = stage.driver()
    for row in (PROJECT / "src/test/resources/names/locks.tsv").read_text("utf-8").splitlines()[1:]:
        text, name, _twin = row.split("\t")
        assert driver.enter(text)["token"] == stage.service.holders(name)[0]["token"], text
        driver.leave()
