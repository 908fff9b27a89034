"""A FastAPI application and a Celery task that take locks. The argument says which of them to try."""

import socket
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Annotated

import celery
import fastapi
import uvicorn

import flomd

client = flomd.Client()
devices = client.pool(["phone1", "phone2", "phone3"])
web = fastapi.FastAPI()
app = celery.Celery(broker="filesystem://", backend=f"file://{Path.cwd()}")
app.conf.broker_transport_options = {"data_folder_in": "queue", "data_folder_out": "queue"}


def use_exclusively(name: str) -> str:
    Path(name).mkdir()
    time.sleep(0.02)
    Path(name).rmdir()
    return name


def device() -> Iterator[flomd.HeldLock]:
    with devices as held:
        yield held


@web.get("/")
def use_device(held: Annotated[flomd.HeldLock, fastapi.Depends(device)]) -> bool:
    use_exclusively(held.elements[0])
    return held.is_held()


task = app.task(name="work")(client.lock("/celery/work")(use_exclusively))


def try_fastapi() -> None:
    listener = socket.create_server(("127.0.0.1", 0))
    server = uvicorn.Server(uvicorn.Config(web, log_level="warning"))
    threading.Thread(target=server.run, args=([listener],), daemon=True).start()
    url = f"http://127.0.0.1:{listener.getsockname()[1]}"
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with ThreadPoolExecutor(12) as users:
        assert set(users.map(lambda _: browser.open(url).read(), range(60))) == {b"true"}
    client.pool(["phone1", "phone2", "phone3"], quantity=3, wait=30).acquire().release()


def try_celery() -> None:
    Path("queue").mkdir()
    command = (sys.executable, "-m", "celery", "-A", "frameworks", "worker", "--pool=prefork", "--concurrency=3")
    with subprocess.Popen(command) as worker:
        try:
            results = [task.delay("report") for _ in range(12)]
            assert {result.get(timeout=80) for result in results} == {"report"}
        finally:
            worker.terminate()


# The lease is in use when Celery forks its workers.
client.lock("/celery/started", shared=True).acquire()
if __name__ == "__main__":
    globals()[sys.argv[1]]()
