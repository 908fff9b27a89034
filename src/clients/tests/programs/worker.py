"""A job of FaultMatrixIT. It returns normally after a loss, so the library must cause the failing exit status."""

import sys
import time
from pathlib import Path

import flomd

name, file = sys.argv[1:]
with flomd.Client().lock(name, wait=600) as lock, open(file, "a", buffering=1) as steps:
    for _ in range(9000):
        now = int(time.time() * 1000)
        if not lock.is_held():
            break
        steps.write(f"{now} {lock.token}\n")
        if Path(f"{file}.finish").exists():
            steps.write("done\n")
            break
        time.sleep(0.1)
