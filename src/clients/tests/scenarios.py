"""The scenarios that every client must pass. The slow ones come first."""

from __future__ import annotations

import json
import signal
import time

from proxy import Delay, drop_request, drop_response, repeat_request, respond
from service import CLIENT_TOKEN, TIMEOUT, Rival, eventually
from stage import DRIVERS, SHORT_TTL_MS, Stage, scenario

UPGRADE = "upgrade the server to flomd 1.3.0 or later"
NOT_CONFIRMED = respond(504, json.dumps({"type": "urn:flomd:problem:not-confirmed", "detail": "try another node"}))


def await_waiter(stage: Stage) -> dict[str, object]:
    return eventually("a waiter", lambda: stage.service.waiters(stage.name))[0]


# Loss


@scenario(*DRIVERS)
def a_holder_that_is_cut_off_learns_of_the_loss_before_the_next_holder_starts(stage: Stage) -> None:
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    token = driver.enter(stage.name)["token"]
    silence = Delay()
    stage.proxy.always = silence.request
    rival = stage.rival(wait="1m")
    granted = time.time()
    stage.proxy.always = drop_request
    assert driver.expect_loss("not-renewed")["time"] < granted
    assert int(rival.answer["token"]) > int(token)


@scenario()
def a_suspended_holder_loses_the_lock(stage: Stage) -> None:
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name)
    driver.process.send_signal(signal.SIGSTOP)
    assert stage.rival(wait="1m").holds
    stage.proxy.always = drop_request
    driver.process.send_signal(signal.SIGCONT)
    driver.expect_loss("not-renewed")


@scenario()
def a_waiter_that_was_suspended_does_not_trust_its_old_grant(stage: Stage) -> None:
    first = stage.rival()
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.request(stage.name)
    await_waiter(stage)
    driver.process.send_signal(signal.SIGSTOP)
    first.release()
    second = stage.rival(wait="1m")
    driver.process.send_signal(signal.SIGCONT)
    await_waiter(stage)
    second.release()
    assert int(driver.expect("held")["token"]) > int(second.answer["token"])


@scenario(*DRIVERS)
def renewals_keep_the_lock_beyond_its_ttl_despite_faults(stage: Stage) -> None:
    stage.proxy.once("renew", drop_response, NOT_CONFIRMED, repeat_request)
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name)
    assert not stage.rival(wait=f"{SHORT_TTL_MS + 500}ms").holds
    driver.leave()


@scenario()
def three_unanswered_renewals_leave_time_for_a_fourth(stage: Stage) -> None:
    """A proxy forwards requests to a silent node until its health checks have failed."""
    silence = Delay()
    stage.proxy.once("renew", *[silence.request] * 3)
    driver = stage.driver()
    driver.enter(stage.name)
    eventually("a fourth renewal", lambda: stage.proxy.count("renew") >= 4)
    driver.leave()


@scenario()
def a_holder_fails_over_when_its_server_falls_silent(stage: Stage) -> None:
    second = stage.new_proxy()
    driver = stage.driver(url=[stage.proxy.url, second.url], ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name)
    stage.proxy.always = Delay().request
    eventually("two renewals at the second server", lambda: second.count("renew") >= 2)
    driver.leave()
    assert stage.is_free()


@scenario()
def the_hold_time_counts_from_the_grant_and_ends_before_the_next_holder_starts(stage: Stage) -> None:
    first = stage.rival()
    driver = stage.driver()
    driver.request(stage.name, holdMs=6000)
    await_waiter(stage)
    assert not stage.rival(wait="2s").holds
    released = time.time()
    first.release()
    driver.expect("held")
    assert stage.rival(wait="1m").holds
    granted = time.time()
    assert released + 5.9 < driver.expect_loss("expired")["time"] < granted


@scenario(*DRIVERS)
def a_revoked_lock_is_reported_with_the_reason_of_the_operator(stage: Stage) -> None:
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name)
    stage.service.revoke(stage.name)
    assert "seems stuck" in driver.expect_loss("revoked")["detail"]
    driver.enter(stage.name)
    driver.leave()


@scenario()
def an_ended_lease_is_reported(stage: Stage) -> None:
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name)
    stage.service.end_session(stage.service.holders(stage.name)[0])
    driver.expect_loss("lease-over")


@scenario()
def a_sleeping_host_loses_the_lock_but_a_clock_that_is_set_back_does_not(stage: Stage) -> None:
    driver = stage.driver()
    driver.enter(stage.name)
    driver.send("set-clock", offsetMs=-3_600_000)
    driver.expect("clock-set", held=True)
    driver.leave()
    driver.enter(stage.name)
    driver.send("set-clock", offsetMs=25_000)
    driver.expect_loss("not-renewed")
    assert stage.is_free()


@scenario(*DRIVERS)
def a_loss_that_no_renewal_has_seen_is_raised_at_the_end_of_the_block(stage: Stage) -> None:
    driver = stage.driver(ttlMs=600_000)
    for names in (stage.name, [stage.name, stage.name + "-2"]):
        driver.enter(names)
        stage.service.revoke(stage.name)
        stage.proxy.once("release", drop_response)
        driver.send("leave")
        driver.expect("error", type="LockLostError", reason="revoked")
    assert not stage.service.holders(stage.name + "-2")


# Faults


@scenario(*DRIVERS)
def a_new_request_waits_for_a_server_as_long_as_for_its_lock(stage: Stage) -> None:
    stage.proxy.always = drop_request
    patient, limited = stage.driver(), stage.driver()
    began = time.time()
    patient.request(stage.name)
    limited.request(stage.name, waitMs=14_000)
    assert limited.expect("error", type="UnavailableError")["time"] >= began + 14
    eventually("a warning", lambda: "still waiting" in "".join(patient.output))
    stage.proxy.always = None
    patient.expect("held")
    assert "".join(patient.output).count("still waiting") == 1


@scenario()
def a_new_request_waits_for_a_server_for_at_most_six_minutes(stage: Stage) -> None:
    stage.proxy.always = drop_request
    driver = stage.driver()
    driver.request(stage.name)
    eventually("a second attempt", lambda: stage.proxy.count("open") >= 2)
    driver.process.send_signal(signal.SIGHUP)
    eventually("a warning", lambda: "still waiting" in stage.output())
    driver.process.send_signal(signal.SIGHUP)
    driver.expect("error", type="UnavailableError")


@scenario()
def a_waiter_keeps_its_position_through_an_outage_that_exceeds_the_timeout(stage: Stage) -> None:
    rival = stage.rival()
    driver = stage.driver(ttlMs=SHORT_TTL_MS + 4000, timeoutMs=1500)
    driver.request(stage.name)
    waiter = await_waiter(stage)
    stage.proxy.always = drop_request
    eventually("a warning", lambda: "still waiting" in stage.output())
    stage.proxy.always = None
    rival.release()
    driver.expect("held")
    assert stage.service.holders(stage.name)[0]["session"] == waiter["session"]


@scenario()
def a_waiter_with_a_reused_lease_waits_through_an_outage_that_exceeds_the_timeout(stage: Stage) -> None:
    driver = stage.driver(timeoutMs=1500)
    driver.enter(stage.name)
    driver.leave()
    rival = stage.rival()
    stage.proxy.once("acquire", lambda forward: forward())
    stage.proxy.always = drop_request
    driver.request(stage.name)
    eventually("a warning", lambda: "still waiting" in stage.output())
    stage.proxy.always = None
    rival.release()
    driver.expect("held")


@scenario()
def an_unlimited_wait_works_if_the_server_allows_only_short_waits(stage: Stage) -> None:
    driver = stage.driver(url=stage.new_service("--flom.lease.max-hold=1h").url)
    driver.enter(stage.name)
    driver.leave()
    driver.request(stage.name, waitMs=7_200_000)
    assert "wait" in driver.expect("error", type="RefusedError")["message"]


@scenario()
def the_longest_hold_time_is_allowed_although_it_leaves_no_room_for_the_margin(stage: Stage) -> None:
    week, driver = 7 * 86_400_000, stage.driver()
    driver.enter(stage.name, holdMs=week)
    driver.send("extend", holdMs=week)
    driver.expect("extended")
    driver.leave()
    driver.request(stage.name, holdMs=week + 1)
    assert f"hold = {week + 1}ms is invalid" in driver.expect("error", type="RefusedError")["message"]


@scenario()
def an_extension_lasts_for_its_whole_time_and_ends_before_the_next_holder_starts(stage: Stage) -> None:
    driver = stage.driver()
    driver.enter(stage.name, holdMs=8000)
    extended = time.time()
    driver.send("extend", holdMs=10_000)
    driver.expect("extended")
    assert stage.rival(wait="1m").holds
    granted = time.time()
    assert extended + 9.9 < driver.expect_loss("expired")["time"] < granted


@scenario()
def a_waiter_gets_its_lock_while_the_server_refuses_long_polls(stage: Stage) -> None:
    rival = stage.rival()
    too_many = respond(503, json.dumps({"type": "urn:flomd:problem:too-many-polls", "detail": "max-polls"}))
    stage.proxy.for_long_polls = too_many
    driver = stage.driver()
    driver.request(stage.name, holdMs=600_000)
    await_waiter(stage)
    rival.release()
    driver.expect("held")


@scenario()
def a_waiter_starts_again_when_the_server_has_forgotten_its_lease(stage: Stage) -> None:
    stage.proxy.once("acquire", respond(404, json.dumps({"type": "urn:flomd:problem:no-such-lease"})))
    stage.driver().enter(stage.name, waitMs=0)
    assert stage.proxy.count("open") == 2


@scenario()
def lost_and_repeated_messages_take_one_permit_and_release_it(stage: Stage) -> None:
    for operation in ("open", "acquire", "release"):
        stage.proxy.once(operation, drop_request, drop_response, respond(502, "<h1>Bad Gateway</h1>"), repeat_request)
    driver = stage.driver(timeoutMs=60_000)
    driver.enter({"semaphore": stage.name, "permits": 2}, waitMs=0)
    assert Rival(stage.service, f"{stage.name}[2]", kind="semaphore").holds
    driver.leave()
    assert Rival(stage.service, f"{stage.name}[2]", kind="semaphore").holds


@scenario()
def a_request_that_arrives_after_its_release_takes_no_lock(stage: Stage) -> None:
    delay = Delay()
    stage.proxy.once("acquire", delay.request)
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name, waitMs=0)
    driver.leave()
    delay.end()
    assert delay.passed.wait(TIMEOUT)
    assert stage.is_free()


@scenario()
def a_request_fails_over_to_the_server_that_works(stage: Stage) -> None:
    cut_off = stage.new_proxy()
    cut_off.always = NOT_CONFIRMED
    driver = stage.run(*DRIVERS[stage.client], "{}", FLOM_URL=f"{stage.dead_url()}, {cut_off.url},{stage.proxy.url}/")
    driver.enter(stage.name)
    driver.leave()
    assert len(cut_off.seen) == 1


@scenario()
def connections_that_the_server_has_closed_are_replaced(stage: Stage) -> None:
    stage.proxy.closes_connections = True
    second = stage.new_proxy()
    driver = stage.driver(url=[stage.proxy.url, second.url])
    for _ in range(3):
        driver.enter(stage.name)
        driver.leave()
    assert stage.proxy.count("open") == 1
    assert not second.seen


@scenario()
def an_unreachable_service_is_reported_with_each_address(stage: Stage) -> None:
    stage.proxy.always = respond(200, "<h1>Welcome</h1>")
    dead = stage.dead_url()
    driver = stage.driver(url=[dead, stage.proxy.url], timeoutMs=500)
    driver.request(stage.name)
    message = driver.expect("error", type="UnavailableError")["message"]
    assert dead in message
    assert stage.proxy.url in message


@scenario(alone=True)
def an_unreachable_service_is_reported_when_an_idle_lease_is_reused(stage: Stage) -> None:
    driver = stage.driver(timeoutMs=1500)
    driver.enter(stage.name)
    driver.leave()
    stage.proxy.always = drop_request
    driver.request(stage.name)
    driver.expect("error", type="UnavailableError")


@scenario(alone=True)
def a_release_that_cannot_be_sent_is_a_warning(stage: Stage) -> None:
    driver = stage.driver(timeoutMs=1500)
    driver.enter(stage.name, waitMs=60_000)
    stage.proxy.always = drop_request
    driver.leave()
    eventually("a warning", lambda: "could not be released" in stage.output())


@scenario(*DRIVERS)
def ctrl_c_withdraws_the_request_and_ends_the_program(stage: Stage) -> None:
    rival = stage.rival()
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.request(stage.name)
    eventually("a second poll", lambda: stage.proxy.count("acquire") >= 2)
    driver.process.send_signal(signal.SIGINT)
    assert driver.status() == -signal.SIGINT
    rival.release()
    assert stage.is_free()


@scenario(*DRIVERS)
def cancellation_withdraws_a_request_at_any_stage(stage: Stage) -> None:
    driver = stage.driver()
    for is_granted in (False, True):
        delay = Delay()
        stage.proxy.once("acquire", delay.response if is_granted else delay.request)
        driver.request(stage.name)
        assert delay.reached.wait(TIMEOUT)
        driver.process.send_signal(signal.SIGUSR2)
        driver.expect("cancelled")
        delay.end()
        assert is_granted or delay.passed.wait(TIMEOUT)
        assert stage.is_free()


@scenario()
def a_held_lock_does_not_keep_the_program_alive(stage: Stage) -> None:
    driver = stage.driver(ttlMs=600_000)
    driver.send("abandon", resource=stage.name)
    assert driver.status() == 0
    assert stage.service.holders(stage.name)


@scenario()
def an_old_server_is_skipped_or_refused_and_grants_nothing(stage: Stage) -> None:
    old = stage.new_proxy()
    driver = stage.driver(url=old.url)
    lacks = [("open", {"type": "urn:flomd:problem:no-such-route"})]
    lacks += [("acquire", {"type": "urn:flomd:problem:bad-parameter", "parameter": name}) for name in ("kind", "owner")]
    for operation, problem in lacks:
        old.once(operation, respond(400, json.dumps(problem)))
        driver.request(stage.name)
        assert UPGRADE in driver.expect("error", type="RefusedError")["message"]
        assert not stage.service.holders(stage.name)
    old.always = respond(400, json.dumps(problem))
    stage.driver(url=[old.url, stage.proxy.url]).enter(stage.name)
    assert stage.service.holders(stage.name)


@scenario()
def a_renewal_by_an_old_server_does_not_count(stage: Stage) -> None:
    driver = stage.driver(ttlMs=SHORT_TTL_MS)
    driver.enter(stage.name)
    stage.proxy.always = respond(200, '{"session": "1", "lost": []}')
    assert UPGRADE in driver.expect_loss("not-renewed")["message"]


# Names and options


@scenario(*DRIVERS)
def a_block_holds_the_lock_and_releases_it_even_after_an_error(stage: Stage) -> None:
    driver = stage.driver()
    token = driver.enter(stage.name, reason="monthly report", priority=7)["token"]
    (holder,) = stage.service.holders(stage.name)
    assert (holder["token"], holder["reason"], holder["priority"]) == (token, "monthly report", 7)
    assert f"[{driver.process.pid}]" in holder["client"]["process"]
    driver.send("fail")
    driver.expect("error", message="the job failed")
    assert stage.is_free()
    assert int(driver.enter(stage.name)["token"]) > int(token)


@scenario()
def any_text_is_the_one_lock_that_names_md_says(stage: Stage) -> None:
    driver = stage.driver()
    for text, name in {
        "": "",
        ".tasks.sync": "/{}.tasks.sync",
        "[2]": "/{}[2]",
        "/a b&c=100%\n": "/{}%2Fa b&c=100%25%0A",
        "-täglich-🔒": "/{}-täglich-🔒",
        "\ud800": "/{}%ED%A0%80",
    }.items():
        token = driver.enter(stage.client + text)["token"]
        assert stage.service.holders(name.format(stage.client) or stage.client)[0]["token"] == token, text
        driver.leave()


@scenario(*DRIVERS)
def a_busy_lock_names_its_holder(stage: Stage) -> None:
    stage.rival(reason="backup")
    driver = stage.driver()
    holder = {"resource": stage.name, "client": "the rival", "reason": "backup"}
    for wait_ms, reason in ((0, "busy"), (300, "timed-out")):
        driver.request(stage.name, waitMs=wait_ms)
        error = driver.expect("error", type="LockBusyError", reason=reason, holder=holder)
        assert "the rival" in error["message"]
        assert "the rival" in error["detail"]
    assert not stage.service.waiters(stage.name)


@scenario()
def shared_holders_exclude_only_exclusive_ones(stage: Stage) -> None:
    assert stage.rival(mode="PR").holds
    driver = stage.driver()
    driver.request(stage.name, waitMs=0)
    driver.expect("error", type="LockBusyError")
    driver.enter(stage.name, waitMs=0, shared=True)


@scenario()
def several_locks_are_acquired_together_or_not_at_all(stage: Stage) -> None:
    rival = stage.rival()
    other = "/a" + stage.name[1:]
    driver = stage.driver()
    driver.request([other, stage.name], waitMs=0)
    driver.expect("error", type="LockBusyError")
    assert not stage.service.holders(other)
    driver.request([other, stage.name])
    await_waiter(stage)
    rival.release()
    driver.expect("held")
    assert stage.service.holders(other)
    assert stage.service.holders(stage.name)


@scenario()
def a_kept_lock_stays_taken_after_its_release(stage: Stage) -> None:
    driver = stage.driver()
    driver.enter(stage.name, keepMs=600_000)
    driver.leave()
    driver.request(stage.name, waitMs=0)
    driver.expect("error", type="LockBusyError")


@scenario()
def a_semaphore_may_have_any_name_and_warns_of_another_size(stage: Stage) -> None:
    driver = stage.driver()
    assert Rival(stage.service, f"{stage.name[1:]}[3]", quantity=2).holds
    driver.request({"semaphore": stage.name, "permits": 3, "quantity": 2}, waitMs=0)
    driver.expect("error", type="LockBusyError")
    driver.enter({"semaphore": stage.name, "permits": 4})
    eventually("a warning", lambda: "is a separate pool" in stage.output())


@scenario()
def a_pool_hands_out_its_elements(stage: Stage) -> None:
    pool = [stage.client + "1", stage.client + "2"]
    driver = stage.driver()
    for options, elements in (({}, pool[:1]), ({"element": pool[1]}, pool[1:]), ({"quantity": 2}, pool)):
        assert sorted(driver.enter({"pool": pool, **options})["elements"]) == elements
        driver.leave()


@scenario()
def a_wrong_parameter_is_refused_with_the_detail_of_the_server(stage: Stage) -> None:
    driver = stage.driver()
    driver.request(stage.name, priority=10)
    driver.expect("error", type="RefusedError", detail="priority = 10 is invalid; expected 0 to 9")
    driver.request("")
    driver.expect("error", type="RefusedError")


# Security


@scenario()
def a_wrong_token_is_refused_and_not_shown(stage: Stage) -> None:
    for token, error in ((CLIENT_TOKEN + "x", "RefusedError"), (CLIENT_TOKEN + "\nx", None)):
        driver = stage.driver(token=token)
        driver.request(stage.name)
        event = driver.expect("error")
        assert event["type"] == error if error else "visible ASCII" in event["message"]


@scenario()
def an_unknown_host_name_is_refused_with_the_setting_to_change(stage: Stage) -> None:
    proxy = stage.new_proxy()
    proxy.always = lambda _: (421, b"Host = locks.example.com: unknown host name.")
    driver = stage.driver(url=proxy.url)
    driver.request(stage.name)
    assert "flom.http.allowed-hosts" in driver.expect("error", type="RefusedError")["message"]


@scenario()
def tls_trusts_only_the_given_authority_and_checks_the_host_name(stage: Stage) -> None:
    def start_proxy(address: str) -> str:
        return stage.new_proxy(stage.new_tls(address)).url

    ca_file, url = str(stage.folder / "ca.pem"), start_proxy("IP:127.0.0.1")
    trusting = stage.run(*DRIVERS[stage.client], "{}", FLOM_URL=url, FLOM_CA_FILE=ca_file)
    trusting.enter(stage.name)
    trusting.leave()
    for driver in (stage.driver(url=url), stage.driver(url=start_proxy("DNS:locks.example.com"), caFile=ca_file)):
        driver.request(stage.name)
        assert "certificate" in driver.expect("error", type="RefusedError")["message"]
