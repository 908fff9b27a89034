"""What the real client and FakeClient have in common. Arguments: ``real`` or ``fake``, and the name of a lock."""

from __future__ import annotations

import asyncio
import json
import queue
import sys
import time
from unittest import TestCase

import flomd
from flomd.testing import FakeClient


class RealClient(flomd.Client):
    def make_busy(self, name: str, *, client: str, reason: str | None = None) -> None:
        self._rival = flomd.Client(name=client).lock(name, reason=reason, wait=0).acquire()

    def make_free(self, name: str) -> None:
        self._rival.release()

    def revoke(self, name: str) -> None:
        print(json.dumps({"event": "revoke"}), flush=True)


name = sys.argv[2]
client = FakeClient(name="me") if sys.argv[1] == "fake" else RealClient(name="me")
raises = TestCase().assertRaises


def check_busy_locks() -> None:
    client.make_busy(name, client="other", reason="backup")
    for wait, reason in ((0, "busy"), (0.2, "timed-out")):
        with raises(flomd.LockBusyError) as caught:
            client.lock(name + "-2", name + "/below", wait=wait).acquire()
        assert (caught.exception.reason, caught.exception.holder) == (reason, (name + "/below", "other", "backup"))
    assert client.lock(name + "-2").holder() is None
    client.make_free(name)


def check_names_and_modes() -> None:
    with client.lock(name[1:] + "/a%", shared=True), client.lock(name + "%2Fa%25", shared=True, wait=0):
        assert client.lock(name + "%2Fa%25").holder() == (name + "%2Fa%25", "me", None)
        assert client.lock(name).holder() is None
    with raises(flomd.RefusedError):
        client.lock("").acquire()
    with client.lock(name), raises(flomd.DeadlockError):
        client.lock(name).acquire()


async def check_waiters() -> None:
    async def work() -> int:
        async with client.lock(name) as held:
            return held.token

    client.make_busy(name, client="other")
    cancelled, *waiters = [asyncio.create_task(work()) for _ in range(4)]
    assert not (await asyncio.wait(waiters, timeout=0.3))[0]
    cancelled.cancel()
    client.make_free(name)
    first, second, third = await asyncio.gather(*waiters)
    assert first < second < third


def check_losses() -> None:
    losses: queue.Queue[flomd.LockLostError] = queue.Queue()
    with raises(flomd.LockLostError), client.lock(name, on_lost=losses.put) as held:
        client.revoke(name)
        assert losses.get(timeout=60).reason == "revoked"
        assert not held.is_held()
    with client.lock(name + "-2", hold=5) as extended:
        extended.extend(600)
        client.lock(name, hold=5, on_lost=losses.put).acquire()
        began = time.monotonic()
        with client.lock(name):
            assert time.monotonic() - began > 1
            assert losses.get(timeout=60).reason == "expired"
        assert client.lock(name + "-2").holder()


check_busy_locks()
check_names_and_modes()
asyncio.run(check_waiters())
check_losses()
if isinstance(client, FakeClient):
    for lock in (
        client.semaphore(name, 2),
        client.pool(["a", "b"]),
        client.lock(name, keep=1),
        client.lock(name, priority=1),
    ):
        raises(NotImplementedError, lock.acquire)
    raises(ValueError, client.revoke, name)
    raises(ValueError, client.make_free, name)
