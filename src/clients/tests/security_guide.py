"""Follows "Secure a server" in security.md word for word, and locks from another namespace. Needs root."""

from __future__ import annotations

import os
import re
import subprocess
import time
from pathlib import Path

from service import START_TIMEOUT, TIMEOUT, eventually
from workers import GUIDE, JAVA, Job, isolate, shell

KINDS = ("flom", "spring", "python", "node")
REMOTE = ("nsenter", "--net=client-host")
CERTIFICATE, TOKEN, SERVER, CLIENT = GUIDE


def prepare_hosts() -> None:
    """Create the package's folders without changing those of this machine, and a second host."""
    shell("""
        cp -a /etc etc; mount --bind etc /etc; mount -t tmpfs none /var/lib
        rm -rf /etc/flomd /etc/flom.conf /etc/hosts; mkdir /etc/flomd; install -d -m 700 -o nobody /var/lib/flomd
        mount -t tmpfs none /run; install -d -o nobody /run/flomd
        printf '127.0.0.1 localhost\\n10.77.0.1 locks.example.com other.example.com\\n' > /etc/hosts
        printf 'flom.access.rules: [allow principal=web1, deny]\\n' > /etc/flomd/application.yml
        touch client-host; unshare --net=client-host true
        ip link add near type veth peer name far netns "$PWD/client-host"
        ip address add 10.77.0.1/24 dev near; ip link set near up""")
    shell("ip address add 10.77.0.2/24 dev far; ip link set far up; ip link set lo up", *REMOTE)


def await_log(text: str) -> None:
    eventually(text, lambda: text in Path("server.log").read_text(), START_TIMEOUT)


def follow_guide() -> dict[str, str]:
    """Return the variables that the guide exports. A function stands in for systemd."""
    start = (
        f"setpriv --reuid=nobody --regid=nogroup --clear-groups {' '.join(JAVA)} -jar {os.getcwd()}/service/flomd.jar"
        " --flom.cluster.storage=memory"
    )
    systemctl = f"systemctl() {{ (cd /etc/flomd; exec {start}) >server.log 2>&1 & }}\n"
    shell(systemctl + "mkdir -m 700 /etc/flomd/config; systemctl; wait; rmdir /etc/flomd/config")
    assert "the settings in /etc/flomd/config cannot be read" in Path("server.log").read_text()
    shell(systemctl + CERTIFICATE + TOKEN + SERVER)
    await_log("is up after")
    await_log("read settings from /etc/flomd/config/application.yml")
    assert "https://127.0.0.1:8080/#token=" in shell("flomd-ready 60; flom --console")
    output = shell(CLIENT + "echo; env", *REMOTE)
    assert output.startswith('got it\n{"state":"held"'), output
    shell(
        "FLOM_TOKEN=$(cat /run/flomd/token-8080) flom -a locks.example.com --tls-ca-certificate=ca.pem --show", *REMOTE
    )
    return {**dict(re.findall(r"^(FLOM_\w+)=(.*)", output, re.MULTILINE)), "TOKEN_FILE": "token"}


def check_mistakes(variables: dict[str, str]) -> None:
    shell("mkdir other; cd other\n" + CERTIFICATE + TOKEN)
    for right, wrong, word in (
        ("token", "other/token", "token"),
        ("ca.pem", "other/ca.pem", "certificate"),
        ("locks.", "other.", "certificate"),
    ):
        changed = {name: value.replace(right, wrong) for name, value in variables.items()}
        for job in [Job(kind, changed, prefix=REMOTE) for kind in KINDS]:
            assert job.process.wait(TIMEOUT) != 0, job.output()
            assert not job.steps(), job.output()
            assert re.search(f"(flom|Error|Exception): .*{word}", job.output()), job.output()


def check_saved_files(variables: dict[str, str]) -> None:
    """The scenarios check the same for Python and Node."""
    for file in ("token", "ca.pem"):
        Path(f"saved-{file}").write_bytes(Path(file).read_text().replace("\n", "\r\n").encode("utf-16"))
    saved = {name: f"saved-{value}" if value in ("token", "ca.pem") else value for name, value in variables.items()}
    pasted = {**saved, "FLOM_CLIENT_TOKEN_FILE": "", "FLOM_CLIENT_TOKEN": f"\ufeff{variables['FLOM_TOKEN']}\r"}
    for job in (Job("flom", saved, prefix=REMOTE), Job("spring", {**pasted, "LC_ALL": "C.UTF-8"}, prefix=REMOTE)):
        job.await_start()
        job.finish()


def check_rotation(variables: dict[str, str]) -> None:
    jobs = [Job(kind, variables, prefix=REMOTE) for kind in KINDS]
    for job in jobs:
        job.await_start()
    install = SERVER.splitlines()[0]
    shell(f"{CERTIFICATE.splitlines()[1]}; cat other/clients >> clients; {install}")
    await_log("loaded 2 client tokens")
    await_log("reloaded the TLS certificate")
    shell(f"cp token old-token; mv other/token token; cp other/clients clients; {install}")
    old = 'curl -s --cacert ca.pem -H "Authorization: Bearer $(cat old-token)" https://localhost:8080/api/v1/info'
    eventually("the end of the old token", lambda: "wrong-token" in shell(old))
    for port in (8080, 28015):
        assert Path("host.pem").read_text() in shell(f"openssl s_client -connect localhost:{port} </dev/null || true")
    # Reset the open connections, so that each client has to use the new files.
    ports = ",".join(re.findall(r"10\.77\.0\.2\]?:(\d+)", shell("ss -Htn state established")))
    shell("nft 'add table inet t; add chain inet t c { type filter hook input priority 0; }'")
    shell(f"nft 'add rule inet t c tcp sport {{{ports}}} reject with tcp reset'")
    after_ttl = time.time() + 31
    for job in jobs:
        while job.process.poll() is None and job.steps()[-1] < after_ttl:
            time.sleep(0.5)
        job.finish()


def main() -> None:
    isolate()
    prepare_hosts()
    capture = subprocess.Popen(("tcpdump", "-Z", "root", "-Ui", "near", "-w", "packets.pcap"), stderr=subprocess.PIPE)
    assert capture.stderr
    assert b"listening" in capture.stderr.readline()
    variables = follow_guide()
    check_mistakes(variables)
    check_saved_files(variables)
    check_rotation(variables)
    capture.terminate()
    capture.wait()
    packets = Path("packets.pcap").read_bytes()
    assert b"locks.example.com" in packets, "the capture lacks the TLS handshakes"
    tokens = [Path(file).read_bytes().strip() for file in ("token", "old-token", "/run/flomd/token-8080")]
    # The lock port encodes names in Base64.
    for secret in (*tokens, b"/job-", b"L2pvYi", b"first-lock", b"L2ZpcnN0", b"second-lock", b"<resource "):
        assert secret not in packets, secret
    print(f"security guide: passed, with no token or lock name in {len(packets)} captured bytes")


if __name__ == "__main__":
    main()
