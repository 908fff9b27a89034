"""Takes locks in and around jobs, and pauses while it holds them.

The arguments are the beginning of their names, and a JSON list of periods with their leases.
"""

from __future__ import annotations

import asyncio
import json
import os
import sys
import threading

import flomd

client, stated = flomd.Client(), flomd.Client(ttl=600)


def name(part: str) -> str:
    return f"{sys.argv[1]}/{part}"


def show(**ttls: int) -> None:
    print(json.dumps({"event": "holding", "ttls": ttls}), flush=True)
    input()


@client.once_per(name("job"), run_id="a")
def job() -> None:
    bystander = threading.Thread(target=client.lock(name("bystander")).acquire)
    bystander.start()
    bystander.join()
    with client.lock(name("inner")), flomd.Client().lock(name("foreign")):
        show(job=120, inner=120, bystander=30, foreign=30)
    if os.fork() == 0:
        client.lock(name("child")).acquire()
        os._exit(0)
    os.wait()
    show(job=120, child=30)


@client.once_per(name("tasks"), run_id="a")
async def tasks(has_ended: asyncio.Event) -> asyncio.Task[None]:
    is_holding = asyncio.Event()

    async def outlive() -> None:
        async with client.lock(name("started")):
            is_holding.set()
            await has_ended.wait()
            async with client.lock(name("nested")):
                show(started=120, nested=120)
        async with client.lock(name("later")):
            show(later=30)

    task = asyncio.create_task(outlive())
    await is_holding.wait()
    return task


async def main() -> None:
    has_ended = asyncio.Event()
    task = await tasks(has_ended)
    has_ended.set()
    assert task
    await task


def within(part: str) -> None:
    @client.once_per(name(part), run_id="a")
    def work() -> None:
        with client.lock(name("inner")):
            show(**{part: 30}, inner=30)

    work()


job()
asyncio.run(main())
with client.lock(name("outer")):
    within("enclosed")
held = client.lock(name("outer")).acquire()
within("after")
held.release()
for index, (period, ttl) in enumerate(json.loads(sys.argv[2])):
    client.once_per(name(f"period{index}"), period, run_id="a")(show)(**{f"period{index}": ttl})
stated.once_per(name("stated"), run_id="a")(lambda: show(stated=600))()
