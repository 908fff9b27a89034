"""One client of scenarios_of_releases.py. A command is a line of words: the client, a verb, a lock and a time in ms."""

from __future__ import annotations

import json
import sys
import threading
import time

import flomd
from flomd import _support
from flomd.testing import FakeClient

client = FakeClient() if "fake" in sys.argv else flomd.Client()
locks: dict[str, flomd.HeldLock] = {}


def acquire(name: str, keep: float, wait: float | None) -> None:
    locks[name] = client.lock(name, keep=keep or None, wait=wait).acquire()


def perform(verb: str, name: str, seconds: float) -> str:
    if verb == "state":
        return "none" if name not in locks else "held" if locks[name].is_held() else "lost"
    if verb == "request":
        threading.Thread(target=acquire, args=(name, seconds, None), daemon=True).start()
    elif verb == "try":
        acquire(name, seconds, 0)
    elif verb == "release":
        locks.pop(name).release()
    elif verb == "skip":
        offset = _support.wall_clock() - time.time() + seconds
        _support.wall_clock = lambda: time.time() + offset
    else:
        raise ValueError(verb)
    return "done"


for line in sys.stdin:
    _, verb, name, millis = line.split()
    try:
        result = perform(verb, name, int(millis) / 1000)
    except flomd.LockLostError:
        result = "lost"
    except flomd.LockBusyError:
        result = "busy"
    print(json.dumps({"event": "answer", "result": result}), flush=True)
