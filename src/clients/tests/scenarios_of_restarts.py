"""Scenarios for the promise of a server that stops in an orderly way. Each pause is the length of an outage."""

from __future__ import annotations

import json
import signal
import socket
import time

from promiser import Promiser
from proxy import Delay, Forward, Response, drop_request, drop_response, respond
from scenarios import await_waiter
from service import TIMEOUT, Rival, eventually
from stage import DRIVERS, SHORT_TTL_MS, Program, Stage, scenario

TTL = SHORT_TTL_MS / 1000
NOT_READY = {"type": "urn:flomd:problem:not-ready", "detail": "the server is shutting down"}
# Locks /a as an original FLoM client does.
FLOM_REQUEST = (
    b'<?xml version="1.0" encoding="UTF-8" ?><msg level="3" verb="1" step="8"><session peerid=""/>'
    b'<resource name="L2E=" mode="5" wait="1" create="1" lifespan="0"/></msg>'
)


def connect(stage: Stage, tls: bool = False) -> tuple[Promiser, Program]:
    server = stage.enter_context(Promiser(stage.service.port, stage.new_tls() if tls else None))
    stage.callback(server.shutdown)
    stage.proxies.append(server)
    return server, stage.driver(url=server.url, ttlMs=SHORT_TTL_MS, caFile=str(stage.folder / "ca.pem") if tls else "")


def hold(stage: Stage, tls: bool = False, **options: object) -> tuple[Promiser, Program]:
    server, driver = connect(stage, tls)
    driver.enter(stage.name, **options)
    eventually("a stream and its renewal", lambda: server.streams and server.given_up)
    return server, driver


def expect_usual_loss(driver: Program) -> None:
    cut_off = time.time()
    assert driver.expect_loss("not-renewed")["time"] < cut_off + TTL


@scenario("all")
def holders_and_waiters_live_through_the_restart_of_a_real_server(stage: Stage) -> None:
    service = stage.new_service(f"--flom.cluster.data-directory={stage.folder}/data")
    options = json.dumps({"url": service.url, "ttlMs": 2 * SHORT_TTL_MS})
    groups = {f"/{client}": [stage.run(*DRIVERS[client], options) for _ in range(3)] for client in ("python", "node")}
    for name, (holder, waiter, keeper) in groups.items():
        holder.enter(name)
        waiter.request(name)
        keeper.enter(name + "-kept", keepMs=600_000)
    eventually("the waiters", lambda: all(map(service.waiters, groups)))
    tokens = {name: service.holders(name)[0]["token"] for name in groups}
    service.stop()
    for _, waiter, keeper in groups.values():
        keeper.leave()
        keeper.kill()
        waiter.process.send_signal(signal.SIGSTOP)
    time.sleep(2 * TTL)
    service.start()
    service.await_ready()
    for name, (holder, _, _) in groups.items():
        assert service.holders(name)[0]["token"] == tokens[name]
        holder.leave()
    # The turn of each waiter comes while it is absent, so its request is retired.
    eventually("free locks", lambda: not any(map(service.holders, groups)))
    for name, (_, waiter, _) in groups.items():
        waiter.process.send_signal(signal.SIGCONT)
        assert int(waiter.expect("held")["token"]) > int(tokens[name])
        assert not Rival(service, name + "-kept").holds


@scenario("all")
def a_holder_that_dies_during_a_drain_gets_no_grace_but_the_living_ones_do(stage: Stage) -> None:
    service = stage.new_service(f"--flom.cluster.data-directory={stage.folder}/data", "--flom.server.drain-timeout=5m")
    options = json.dumps({"url": service.url, "ttlMs": 2 * SHORT_TTL_MS})
    holders = {
        (fate, f"/{client}-{fate}"): stage.run(*DRIVERS[client], options)
        for client in ("python", "node")
        for fate in ("killed", "frozen", "running")
    }
    for (_, name), holder in holders.items():
        holder.enter(name)
    dead = [name for fate, name in holders if fate == "killed"]
    # The drain lasts for as long as this connection holds its lock.
    with socket.create_connection(("127.0.0.1", service.lock_port)) as connection:
        connection.sendall(FLOM_REQUEST)
        eventually("the connection's lock", lambda: service.holders("/a"))
        service.signal_stop()
        eventually("the drain", lambda: not service.is_ready())
        for (fate, _), holder in holders.items():
            if fate == "killed":
                holder.kill()
            elif fate == "frozen":
                # To the server, this looks like a Service that passes no new connections.
                holder.process.send_signal(signal.SIGSTOP)
        eventually("the expiry", lambda: not any(map(service.holders, dead)))
    service.stop()
    time.sleep(2 * TTL)
    service.start()
    service.await_ready()
    for (fate, name), holder in holders.items():
        if fate != "killed":
            assert service.holders(name)
            holder.process.send_signal(signal.SIGCONT)
            holder.leave()


@scenario()
def a_sleep_of_the_host_counts_against_the_promise(stage: Stage) -> None:
    server, driver = hold(stage)
    server.stop(1)
    time.sleep(TTL)
    driver.send("set-clock", offsetMs=120_000)
    driver.expect("clock-set", held=True)
    driver.send("set-clock", offsetMs=3_600_000)
    driver.expect_loss("not-renewed")


@scenario()
def a_holder_lives_through_two_restarts_with_few_requests(stage: Stage) -> None:
    server, driver = hold(stage)

    def restart(promise: int) -> None:
        before, began = len(server.seen), time.monotonic()
        server.stop(promise)
        time.sleep(TTL)
        assert len(server.seen) - before <= time.monotonic() - began + 5
        server.start(promise)
        eventually("the confirmation", lambda: promise in server.given_up)

    restart(3)
    restart(7)
    driver.leave()
    assert stage.is_free()
    assert "warning" not in stage.output().lower()


@scenario()
def a_holder_stops_before_the_promise_ends_if_the_server_returns_too_late(stage: Stage) -> None:
    began = time.time()
    server, driver = hold(stage)
    server.stop(1, 15_000)
    stopped = time.time()
    assert began + 13.5 <= driver.expect_loss("not-renewed")["time"] < stopped + 15


@scenario()
def an_outage_that_outlasts_its_promise_causes_a_warning(stage: Stage) -> None:
    server, driver = hold(stage)
    server.stop(1, 15_000)
    server.await_renewals(4)
    driver.leave()
    driver.request(stage.name)
    eventually("a warning", lambda: "still waiting" in stage.output())


@scenario()
def a_promise_after_a_reported_loss_does_not_revive_the_lock(stage: Stage) -> None:
    server, driver = hold(stage)
    server.always = drop_request
    driver.expect("lost", reason="not-renewed")
    server.announce(1)
    server.start(1)
    driver.send("block", ms=500)
    driver.expect("blocking")
    driver.expect("unblocked", held=False)


@scenario()
def a_promise_that_was_never_heard_is_given_up_and_its_late_notice_is_ignored(stage: Stage) -> None:
    server, driver = hold(stage)
    server.end_stream()
    server.start(4)
    eventually("the confirmation", lambda: 4 in server.given_up)
    server.stop(4)
    expect_usual_loss(driver)


@scenario()
def a_promise_is_given_up_even_if_the_answer_to_that_is_lost(stage: Stage) -> None:
    server, driver = hold(stage)
    server.stop(1)
    server.always = lambda forward: drop_response(forward) if 1 in server.given_up else forward()
    server.outstanding = 1
    eventually("the confirmation", lambda: 1 in server.given_up)
    expect_usual_loss(driver)


@scenario()
def a_promise_is_kept_without_a_stream_that_could_bring_the_next_one(stage: Stage) -> None:
    server, driver = hold(stage)
    server.announce(1)
    server.await_renewals(2)
    server.always = drop_request
    time.sleep(TTL)
    driver.leave()
    assert set(server.given_up) == {0}


@scenario()
def a_late_answer_does_not_give_up_the_promise_of_a_second_stop(stage: Stage) -> None:
    server, driver = hold(stage)
    server.stop(1)
    server.outstanding = 1
    eventually("a new stream", lambda: len(server.streams) > 1)
    server.await_renewals(2)

    def stop_again(forward: Forward) -> Response:
        server.stop(2)
        time.sleep(0.5)
        return forward()

    server.once("renew", stop_again)
    time.sleep(TTL + 2)
    driver.leave()
    assert 2 not in server.given_up


@scenario()
def a_promise_is_heard_after_requests_have_begun_to_fail(stage: Stage) -> None:
    server, driver = hold(stage)
    server.outstanding = None
    server.once("renew", respond(503, json.dumps(NOT_READY)))
    server.await_renewals(2)
    server.always = drop_request
    server.await_renewals(4)
    server.announce(1)
    time.sleep(TTL)
    driver.leave()


def promise_during_long_call(server: Promiser, driver: Program) -> None:
    driver.send("block", ms=SHORT_TTL_MS)
    driver.expect("blocking")
    time.sleep(1)
    server.stop(1)
    driver.expect("unblocked", held=True)
    driver.leave()


@scenario()
def a_promise_that_arrives_during_a_long_call_is_read_before_a_loss_is_declared(stage: Stage) -> None:
    promise_during_long_call(*hold(stage))


@scenario()
def a_promise_that_arrives_during_a_long_call_is_also_read_through_tls(stage: Stage) -> None:
    promise_during_long_call(*hold(stage, tls=True))


@scenario(*DRIVERS)
def a_release_during_a_restart_is_delivered_later_and_does_not_make_the_lock_busy(stage: Stage) -> None:
    server, driver = hold(stage)
    server.stop(1)
    server.await_renewals(4)
    driver.leave()
    assert not stage.is_free()
    # The release in the background hangs, so the next request overtakes it.
    delay = Delay()
    server.once("release", delay.request)
    assert delay.reached.wait(TIMEOUT)
    server.start(None)
    driver.enter(stage.name, waitMs=0)
    server.always = drop_request
    driver.leave()
    server.start(1)
    eventually("the release", stage.is_free)
    assert "could not be released" not in stage.output()


@scenario()
def a_keep_time_applies_even_if_the_release_is_never_delivered(stage: Stage) -> None:
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name, keepMs=600_000)
    driver.kill()
    assert not stage.rival(wait=f"{SHORT_TTL_MS + 3000}ms").holds


@scenario()
def the_hold_time_applies_during_a_restart(stage: Stage) -> None:
    server, driver = hold(stage, holdMs=SHORT_TTL_MS + 3000)
    server.stop(1)
    driver.expect_loss("expired")


@scenario()
def an_extension_waits_for_the_end_of_a_restart(stage: Stage) -> None:
    server, driver = hold(stage, holdMs=120_000)
    server.stop(1)
    driver.send("extend", holdMs=600_000)
    time.sleep(12)
    server.start(1)
    driver.expect("extended")


@scenario(*DRIVERS)
def a_waiter_that_a_restart_has_retired_asks_again_with_a_new_number(stage: Stage) -> None:
    rival = stage.rival()
    server, driver = connect(stage)
    server.retired.add("1")
    driver.request(stage.name)
    await_waiter(stage)
    rival.release()
    driver.expect("held")
