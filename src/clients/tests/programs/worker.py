"""A job of FaultMatrixIT. It returns normally after a loss, so the library must cause the failing exit status."""

import os
import sys
import time
from pathlib import Path

import flomd

name, file = sys.argv[1:]
token = Path(os.environ["TOKEN_FILE"]).read_text if "TOKEN_FILE" in os.environ else None
attached = os.environ.get("FLOM_CLIENT_CRASHDETECTION") == "true"
client = flomd.Client(token=token, crash_detection=True) if attached else flomd.Client(token=token)
with client.lock(name, wait=600) as lock, open(file, "a", buffering=1) as steps:
    for _ in range(9000):
        now = int(time.time() * 1000)
        if not lock.is_held():
            # The job needs this long to stop.
            end = now + int(os.environ.get("STOP_MILLIS", "0"))
            while (now := int(time.time() * 1000)) < end:
                steps.write(f"{now} {lock.token}\n")
                time.sleep(0.1)
            break
        steps.write(f"{now} {lock.token}\n")
        if Path(f"{file}.finish").exists():
            steps.write("done\n")
            break
        if Path(f"{file}.exit").exists():
            os._exit(0)
        time.sleep(0.1)
