"""A web application with APScheduler in every worker, and its settings for gunicorn. See schedulers.py."""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from pathlib import Path

from apscheduler.schedulers.background import BackgroundScheduler

import flomd

workers = 4
preload_app = True
control_socket_disable = True
loglevel = "warning"

locks = flomd.Client()
# The workers inherit a client that already has a lease.
locks.lock("/migration").acquire().release()


def note(minute: int, event: str) -> None:
    with Path("events").open("a") as events:
        events.write(f"{minute} python {os.getpid()} {event}\n")


@locks.once_per("/shared", "minute", timezone="Europe/Rome")
def job(minute: int) -> None:
    note(minute, "start")
    while Path(f"hold-{minute}").exists():
        time.sleep(0.1)
    note(minute, "done")


def tick() -> None:
    minute = round(time.time()) // 60
    if not Path(f"absent-python-{minute}").exists():
        note(minute, "call")
        try:
            job(minute)
        except flomd.JobFailedError:
            note(minute, "told")


def post_fork(server: object, worker: object) -> None:
    scheduler = BackgroundScheduler(timezone="Europe/Rome")
    scheduler.add_job(tick, "cron", second="*/20", misfire_grace_time=10)
    scheduler.start()
    note(0, "ready")


def application(environment: object, start_response: Callable[..., object]) -> list[bytes]:
    start_response("204 No Content", [])
    return []
