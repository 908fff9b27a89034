"""A Celery worker whose tasks take locks until their soft time limits strike. The argument is the number of tasks."""

import json
import random
import signal
import subprocess
import sys
import time
from pathlib import Path

import celery

import flomd

client = flomd.Client()
app = celery.Celery(broker="filesystem://", backend=f"file://{Path.cwd()}")
app.conf.broker_transport_options = {"data_folder_in": "queue", "data_folder_out": "queue"}
app.conf.worker_prefetch_multiplier = 0


def work(number: int) -> str:
    """Celery checks its limits only once a second, so a timer calls its handler at a random moment instead."""
    soft_limit, fired = signal.getsignal(signal.SIGUSR1), []

    def strike(signal_number: int, frame: object) -> None:
        assert callable(soft_limit)
        fired.append(True)
        soft_limit(signal_number, None)

    signal.signal(signal.SIGALRM, strike)
    try:
        signal.setitimer(signal.ITIMER_REAL, random.uniform(0.0001, 0.01))
        while not fired:
            with client.lock(f"/limits/{number}", hold=600 if number % 2 else None):
                pass
    except celery.exceptions.SoftTimeLimitExceeded:
        return "stopped"
    return "swallowed"


def work_until_celery_strikes(number: int) -> str:
    end = time.monotonic() + 30
    try:
        while time.monotonic() < end:
            with client.lock(f"/limits/{number}"):
                pass
    except celery.exceptions.SoftTimeLimitExceeded:
        return "stopped"
    return "swallowed"


timed = app.task(name="timed")(work)
limited = app.task(name="limited", soft_time_limit=0.5)(work_until_celery_strikes)

if __name__ == "__main__":
    Path("queue").mkdir()
    command = (sys.executable, "-m", "celery", "-A", "time_limits", "worker", "--pool=prefork", "--concurrency=3")
    with subprocess.Popen(command, stdout=sys.stderr) as worker:
        try:
            results = [(timed if number % 200 else limited).delay(number) for number in range(int(sys.argv[1]))]
            outcomes = [result.get(timeout=80, interval=0.1) for result in results]
            # The worker still lives, so it would renew any lock that it has leaked below this path.
            client.lock("/limits", wait=45).acquire().release()
            print(json.dumps({outcome: outcomes.count(outcome) for outcome in set(outcomes)}))
        finally:
            worker.terminate()
