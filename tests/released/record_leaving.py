"""Record the state folder of a node whose removed real servers still have connections.

It needs IPVS, so it runs in a guest. FOLDER must exist.

    NORIA_BUILD=build/release PYTHONPATH=tests/system tools/lab -u -s FOLDER -- \\
        /usr/bin/python3 tests/released/record_leaving.py FOLDER
"""

import contextlib
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time

from cli import noria
from daemon import AGENT, Daemon

SERVERS = {"web": "192.0.2.80", "graceful": "192.0.2.81"}
DELETED, DISABLED, DRAINED, STAYING = REALS = [f"198.51.100.{host}" for host in range(11, 15)]


def commit(daemon: Daemon, *lines: str) -> None:
    done = noria(daemon, "configure", text="\n".join([*lines, "commit\n"]))
    assert done.status == 0, done.err


def work(daemon: Daemon, connections: contextlib.ExitStack) -> None:
    """Give each real server a connection, and then remove all but one in each virtual server."""
    for name, address in SERVERS.items():
        commit(daemon, f"set virtual-server {name} address {address}:80 scheduler rr",
               *(f"set virtual-server {name} real-server {real}:80" for real in REALS))
        for _ in REALS:
            connections.enter_context(socket.create_connection((address, 80), timeout=30))
    commit(daemon, "set virtual-server graceful graceful-removal timeout 0")
    done = noria(daemon, "call", "virtual-server", "web", "real-server", DRAINED, "80", "drain",
                 "timeout", "0", "reason", "new disk")
    assert done.status == 0, done.err
    for name in SERVERS:
        commit(daemon, f"delete virtual-server {name} real-server {DELETED}:80",
               *(f"set virtual-server {name} real-server {real}:80 enabled false"
                 for real in (DISABLED, DRAINED)))


def main() -> None:
    target = pathlib.Path(sys.argv[1])
    subprocess.run(["modprobe", "ip_vs"], check=True)
    for address in (*SERVERS.values(), *REALS):
        subprocess.run(["ip", "address", "add", f"{address}/32", "dev", "lo"], check=True)
    with tempfile.TemporaryDirectory() as folder, contextlib.ExitStack() as connections:
        connections.enter_context(socket.create_server(("", 80)))
        daemon = Daemon(folder, configuration=f'<netconf-server xmlns="{AGENT}"/>').start()
        try:
            work(daemon, connections)
        finally:
            daemon.stop()
        shutil.rmtree(target / "state", ignore_errors=True)
        shutil.copytree(daemon.state, target / "state", ignore=shutil.ignore_patterns(
            "ssh_host*", "host-keys", "*events", "alarms"))
    # A removed server stays for five minutes, so the test sets its agent's clock to this time.
    (target / "time").write_text(f"{time.time():.0f}\n")


if __name__ == "__main__":
    main()
