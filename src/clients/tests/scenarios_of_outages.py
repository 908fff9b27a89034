"""Scenarios for the limit on calls that wait during an outage. Each pause is a time without calls."""

from __future__ import annotations

import json
import re
import socket
import time

from proxy import Delay, Forward, drop_request
from service import TIMEOUT, eventually
from stage import DRIVERS, PROGRAMS, PYTHON, Program, Stage, scenario

OPTION = re.compile(r"\((max_outage_waiters|maxOutageWaiters) is \d+\)")
ADVICE = re.compile(r"\d+ calls were waiting, .* with (max_outage_waiters|maxOutageWaiters)")
# Longer than a failure counts as recent.
BREAK = 1.2


def callers(stage: Stage, url: str | None = None, **options: object) -> Program:
    command = ("node", PROGRAMS / "callers.mjs") if stage.client == "node" else (*PYTHON, PROGRAMS / "callers.py")
    return stage.run(*map(str, command), stage.client, stage.name, json.dumps(options), FLOM_URL=url or stage.proxy.url)


def failure(program: Program) -> str:
    return str(program.expect("error", type="UnavailableError")["message"])


def surplus_among(program: Program, count: int, **options: object) -> int:
    """Make calls that all fail, and return how many of them the limit has rejected."""
    program.send("call", count=count, waitMs=0, **options)
    return sum(bool(OPTION.search(failure(program))) for _ in range(count))


def expect_done(program: Program, count: int) -> None:
    for _ in range(count):
        program.expect("done")


def expect_limit(stage: Stage, url: str, cause: str) -> None:
    program = callers(stage, url, timeoutMs=3000, maxOutageWaiters=3)
    assert surplus_among(program, 5) == 0
    assert surplus_among(program, 3) == 0
    assert surplus_among(program, 4) == 1
    (message,) = filter(OPTION.search, program.output)
    assert url in message and cause in message.lower()


@scenario(*DRIVERS)
def all_calls_wait_in_an_old_outage_by_default(stage: Stage) -> None:
    program = callers(stage, stage.dead_url(), timeoutMs=3000)
    assert [surplus_among(program, 8) for _ in range(3)] == [0, 0, 0]


@scenario(*DRIVERS)
def a_call_that_fails_among_many_waiting_ones_names_the_missing_limit(stage: Stage) -> None:
    unlimited = callers(stage, stage.dead_url(), timeoutMs=3000)
    limited = callers(stage, stage.dead_url(), timeoutMs=3000, maxOutageWaiters=10)
    surplus_among(unlimited, 3)
    surplus_among(limited, 8)
    assert not ADVICE.search("".join(unlimited.output + limited.output))
    surplus_among(unlimited, 8)
    assert ADVICE.search("".join(unlimited.output))


@scenario("python")
def three_requests_of_a_wsgi_server_wait_in_an_old_outage_by_default(stage: Stage) -> None:
    program = callers(stage, stage.dead_url(), timeoutMs=3000)
    assert [surplus_among(program, count, wsgi=True) for count in (5, 3, 4)] == [0, 0, 1]
    assert not ADVICE.search("".join(program.output))
    assert surplus_among(program, 8) == 0, "the other threads of the process are not limited"


@scenario("python")
def a_stated_limit_replaces_that_of_wsgi_requests(stage: Stage) -> None:
    program = callers(stage, stage.dead_url(), timeoutMs=3000, maxOutageWaiters=5)
    assert [surplus_among(program, count, wsgi=True) for count in (7, 5, 6)] == [0, 0, 1]


@scenario(*DRIVERS)
def three_calls_wait_in_an_old_outage_of_a_server_that_refuses_connections(stage: Stage) -> None:
    expect_limit(stage, stage.dead_url(), "refused")


@scenario(*DRIVERS)
def three_calls_wait_in_an_old_outage_of_a_silent_server(stage: Stage) -> None:
    silent = stage.enter_context(socket.create_server(("127.0.0.1", 0)))
    expect_limit(stage, f"http://127.0.0.1:{silent.getsockname()[1]}", "timed out")


@scenario(*DRIVERS)
def a_surplus_call_makes_no_attempt_while_the_retry_of_a_waiter_hangs(stage: Stage) -> None:
    stage.proxy.always = drop_request
    program = callers(stage, maxOutageWaiters=1)
    assert surplus_among(program, 1) == 0
    delay = Delay()
    stage.proxy.once("open", drop_request, delay.request, delay.request)
    # An attempt of the surplus call would succeed.
    stage.proxy.always = None
    program.send("call", count=1, waitMs=0)
    assert delay.reached.wait(TIMEOUT)
    time.sleep(BREAK)
    assert surplus_among(program, 1) == 1
    stage.proxy.pending.clear()
    delay.end()
    program.expect("done")


@scenario(*DRIVERS)
def the_attempt_of_a_surplus_call_does_not_queue_behind_a_waiter(stage: Stage) -> None:
    stage.proxy.always = drop_request
    program = callers(stage, maxOutageWaiters=1)
    assert surplus_among(program, 1) == 0
    time.sleep(BREAK)
    delay = Delay()
    stage.proxy.once("open", delay.request, drop_request)
    stage.proxy.always = None
    program.send("call", count=1, waitMs=0)
    assert delay.reached.wait(TIMEOUT)
    program.send("call", count=1, waitMs=0)
    message = failure(program)
    assert OPTION.search(message) and "timed out" not in message
    delay.end()
    program.expect("done")


@scenario(*DRIVERS)
def a_burst_succeeds_after_an_unnoticed_return_and_ends_the_outage(stage: Stage) -> None:
    stage.proxy.always = drop_request
    programs = [callers(stage, maxOutageWaiters=3), callers(stage, maxOutageWaiters=0)]
    for program in programs:
        program.send("call", count=1, waitMs=0)
    for program in programs:
        failure(program)
    stage.proxy.always = None
    time.sleep(BREAK)
    for program in programs:
        program.send("call", count=20, waitMs=0)
        expect_done(program, 20)
        stage.proxy.once("acquire", *[drop_request] * 5)
        program.send("call", count=5, waitMs=0)
        expect_done(program, 5)


@scenario(*DRIVERS)
def waits_above_thirty_seconds_are_neither_limited_nor_counted(stage: Stage) -> None:
    stage.proxy.always = drop_request
    program = callers(stage, maxOutageWaiters=1)
    program.send("call", count=10, waitMs=300_000)
    eventually("the outage", lambda: stage.proxy.count("open"))
    program.send("call", count=1, waitMs=30_100)
    failure(program)
    program.send("call", count=10, waitMs=30_001)
    program.send("call", count=2, waitMs=30_000)
    assert OPTION.search(failure(program))
    stage.proxy.always = None
    expect_done(program, 21)


@scenario()
def an_outage_is_forgotten_when_nothing_has_failed_for_a_while(stage: Stage) -> None:
    program = callers(stage, stage.dead_url(), timeoutMs=1000, maxOutageWaiters=0)
    assert surplus_among(program, 1) == 0
    assert surplus_among(program, 1) == 1
    program.send("skip-36-seconds")
    assert surplus_among(program, 1) == 0


@scenario("asyncio", "node")
def a_cancelled_call_frees_its_slot(stage: Stage) -> None:
    program = callers(stage, stage.dead_url(), timeoutMs=4000, maxOutageWaiters=1)
    assert surplus_among(program, 1) == 0
    program.send("call", count=2, waitMs=0)
    assert OPTION.search(failure(program))
    program.send("cancel")
    program.expect("cancelled")
    assert surplus_among(program, 1) == 0


@scenario("python")
def time_limits_and_forks_leak_no_slot(stage: Stage) -> None:
    assert stage.run(*PYTHON, str(PROGRAMS / "slots.py"), FLOM_URL=stage.dead_url()).status() == 0


@scenario()
def each_outage_causes_one_warning_with_the_address_and_the_remaining_wait(stage: Stage) -> None:
    program = callers(stage)
    warning = re.compile(rf"still waiting for .*{stage.proxy.url}: .+; retrying for up to (\d+) s more")

    def outage(number: int) -> None:
        stage.proxy.always = drop_request
        program.send("call", count=5, waitMs=100_000)
        eventually("a warning", lambda: len(warning.findall(stage.output())) >= number)
        attempts = len(stage.proxy.seen)
        eventually("more attempts", lambda: len(stage.proxy.seen) > attempts + 5)
        stage.proxy.always = None
        expect_done(program, 5)

    outage(1)
    outage(2)
    assert [90 < int(seconds) <= 98 for seconds in warning.findall(stage.output())] == [True, True]


@scenario()
def an_invalid_limit_of_waiters_is_rejected(stage: Stage) -> None:
    for limit in (-1, 1.5, "3", True):
        program = callers(stage, maxOutageWaiters=limit)
        assert program.status() != 0
        assert "must be an integer of at least 0" in "".join(program.output)


@scenario()
def an_answer_that_is_not_tls_is_refused_but_a_close_during_the_handshake_is_retried(stage: Stage) -> None:
    listener = stage.enter_context(socket.create_server(("127.0.0.1", 0)))
    listener.settimeout(TIMEOUT)
    driver = stage.driver(url=f"https://127.0.0.1:{listener.getsockname()[1]}")
    driver.request(stage.name)
    # A close with unread data is a reset.
    for size, answer in ((1, b""), (65536, b""), (65536, b"HTTP/1.1 400 Bad Request\r\n\r\n")):
        with listener.accept()[0] as connection:
            connection.recv(size)
            connection.sendall(answer)
    assert "not TLS" in driver.expect("error", type="RefusedError")["message"]


@scenario(*DRIVERS)
def a_grant_that_nobody_received_does_not_block_its_client_after_a_long_outage(stage: Stage) -> None:
    sent: list[Forward] = []

    def begin_outage(forward: Forward) -> None:
        stage.proxy.always = drop_request
        sent.append(forward)

    stage.proxy.once("acquire", begin_outage)
    driver = stage.driver(ttlMs=6000, timeoutMs=3000)
    driver.request(stage.name, waitMs=0)
    eventually("the request", lambda: bool(sent))
    # Like a paused server, this one keeps the lease for longer than the client trusts it.
    for _ in range(16):
        sent[0]()
        time.sleep(0.5)
    driver.expect("error", type="UnavailableError")
    assert not stage.is_free()
    stage.proxy.always = None
    driver.enter(stage.name, waitMs=0)
