"""Scenarios for what only one language has: fork, decorators, tasks, and an event loop that renews the lease."""

from __future__ import annotations

import os
import signal
import sys

from service import PROJECT, Rival, eventually
from stage import PROGRAMS, PYTHON, Program, Stage, scenario


def job(stage: Stage, name: str, *wrapper: str) -> Program:
    program = ("node", PROGRAMS / "jobs.mjs") if stage.client == "node" else (*PYTHON, PROGRAMS / "jobs.py")
    return stage.run(*wrapper, *map(str, program), name, stage.name)


def assert_fails_with_loss(stage: Stage, program: Program) -> None:
    program.expect("exit")
    assert program.status() == 1
    assert "LockLostError: the lock" in stage.output()
    assert "AssertionError" not in stage.output()


def begin_and_revoke(stage: Stage, program: Program) -> Program:
    program.expect("begun")
    stage.service.revoke(stage.name)
    return program


def block_until_the_lock_is_taken(stage: Stage, name: str) -> Program:
    program = job(stage, name)
    program.expect("begun")
    assert stage.rival(wait="1m").holds
    assert program.process.stdin
    program.process.stdin.close()
    return program


@scenario("node")
def a_blocked_event_loop_loses_the_lock_and_fails_the_program(stage: Stage) -> None:
    assert_fails_with_loss(stage, block_until_the_lock_is_taken(stage, "blockEventLoopWithoutLooking"))


@scenario("node")
def the_signal_shows_the_loss_while_the_event_loop_is_still_blocked(stage: Stage) -> None:
    block_until_the_lock_is_taken(stage, "blockEventLoop").expect("noticed")


@scenario("python", "node")
def a_revoked_job_stops_and_does_not_exit_with_status_0(stage: Stage) -> None:
    name = "waitForLoss" if stage.client == "node" else "wait_for_loss"
    assert_fails_with_loss(stage, begin_and_revoke(stage, job(stage, name)))


@scenario("python")
def the_callback_stops_a_job_that_handles_sigterm_or_is_process_1(stage: Stage) -> None:
    as_process_1 = ("unshare", "--pid", "--fork") if sys.platform == "linux" and os.geteuid() == 0 else ()
    program = begin_and_revoke(stage, job(stage, "exit_on_loss", *as_process_1))
    program.expect("exit")
    assert program.status() == 75


@scenario("python")
def the_event_stops_a_child_that_does_the_work(stage: Stage) -> None:
    assert_fails_with_loss(stage, begin_and_revoke(stage, job(stage, "run_child")))


@scenario("asyncio")
def a_loss_cancels_the_block_and_nothing_else(stage: Stage) -> None:
    begin_and_revoke(stage, job(stage, "await_loss")).expect("stopped")


@scenario("python")
def a_forked_child_neither_releases_nor_shares_the_lease_of_its_parent(stage: Stage) -> None:
    program = job(stage, "fork")
    program.expect("alone")
    assert not Rival(stage.service, stage.name).holds
    assert stage.proxy.count("open") == 2
    program.send("leave")
    assert program.status() == 0
    assert stage.is_free()


@scenario("node")
def an_application_that_handles_ctrl_c_keeps_its_request(stage: Stage) -> None:
    rival = stage.rival()
    program = job(stage, "handleInterrupt")
    eventually("a second poll", lambda: stage.proxy.count("acquire") >= 2)
    program.process.send_signal(signal.SIGINT)
    program.expect("handled")
    rival.release()
    program.expect("begun")
    assert program.status() == 0


@scenario("flom")
def a_command_that_ends_before_its_suspended_flom_notices_the_loss_is_a_failure(stage: Stage) -> None:
    script = """jvm=$(pgrep -P $PPID -x java); kill -STOP $jvm; echo '{"event": "begun"}'; read -r line
        (sleep 0.2; kill -CONT $jvm) >/dev/null 2>&1 &"""
    options = ("-a", f"127.0.0.1:{stage.service.lock_port}", "-d", "0", "--lease=5s", "-r", stage.name)
    flom = str(PROJECT / "src/main/scripts/flom")
    program = stage.run(flom, *options, "--", "sh", "-c", script, FLOM_JAR=str(PROJECT / "target/flom.jar"))
    program.expect("begun")
    assert stage.rival(wait="1m").holds
    program.send("leave")
    assert program.status() == 99


@scenario("python", "node")
def threads_and_tasks_of_one_process_exclude_each_other(stage: Stage) -> None:
    assert job(stage, "shareOneClient" if stage.client == "node" else "share_one_lock").status() == 0


@scenario("python", "node")
def mistakes_in_arguments_are_rejected(stage: Stage) -> None:
    assert job(stage, "makeMistakes" if stage.client == "node" else "make_mistakes").status() == 0
