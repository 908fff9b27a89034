"""A WSGI application with the pages that ApplicationOutageIT requests."""

import itertools
import threading
import time
from collections.abc import Callable

import flomd

locks = flomd.Client()
queue_locks = flomd.Client()
consumed: list[str] = []
messages = itertools.count()
failed: list[flomd.FlomdError] = []


def subscribe() -> None:
    for number in messages:
        try:
            with queue_locks.lock(f"/python/queue/{number}", wait=10):
                time.sleep(0.25)
        except flomd.FlomdError as error:
            failed.append(error)


def consume(number: str) -> None:
    with locks.lock(f"/python/messages/{number}", wait=300):
        consumed.append(number)


def answer(page: str, number: str) -> str:
    if page == "order":
        with locks.lock(f"/python/items/{number}", wait=10):
            return "ok"
    if page == "consume":
        threading.Thread(target=consume, args=(number,), daemon=True).start()
    if page == "subscribe":
        threading.Thread(target=subscribe, daemon=True).start()
    if page == "failed":
        return str(len(failed))
    return str(len(consumed)) if page == "consumed" else "ok"


def application(environment: dict[str, str], start_response: Callable[..., object]) -> list[bytes]:
    start_response("200 OK", [])
    try:
        return [answer(*environment["PATH_INFO"].split("/")[1:]).encode()]
    except flomd.FlomdError as error:
        return [str(error).encode()]
