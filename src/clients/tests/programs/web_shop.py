"""A WSGI application with the pages that ApplicationOutageIT requests."""

import threading
from collections.abc import Callable

import flomd

locks = flomd.Client(max_outage_waiters=3)
consumed: list[str] = []


def consume(number: str) -> None:
    with locks.lock(f"/python/messages/{number}", wait=300):
        consumed.append(number)


def answer(page: str, number: str) -> str:
    if page == "order":
        with locks.lock(f"/python/items/{number}", wait=10):
            return "ok"
    if page == "consume":
        threading.Thread(target=consume, args=(number,), daemon=True).start()
    return str(len(consumed)) if page == "consumed" else "ok"


def application(environment: dict[str, str], start_response: Callable[..., object]) -> list[bytes]:
    start_response("200 OK", [])
    try:
        return [answer(*environment["PATH_INFO"].split("/")[1:]).encode()]
    except flomd.FlomdError as error:
        return [str(error).encode()]
