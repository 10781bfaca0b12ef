"""Connections that fill the kernel's table."""

import socket
import subprocess
import threading

import pytest

from kit.hosts import start_python
from netconf import real, server, servers, wait_for

WEB, OTHER = ("198.51.100.80", 80), ("198.51.100.81", 80)

# Connects from many ports and stays connected; says how many were refused, and waits.
CLIENTS = """
import socket, sys
clients = [socket.socket() for _ in range(int(sys.argv[1]))]
print(sum(bool(client.connect_ex(("192.0.2.80", 80))) for client in clients), flush=True)
sys.stdin.read()
"""


@pytest.fixture(name="busy")
def fixture_busy(ipvs, daemon):
    """A session, and three open connections through the virtual server web, one through other."""
    for address, _ in (WEB, OTHER):
        subprocess.run(["ip", "address", "add", f"{address}/32", "dev", "lo"], check=True)
    listener = socket.create_server(("127.0.0.1", 8080))
    accepted = []
    threading.Thread(target=lambda: [accepted.append(listener.accept()) for _ in range(4)],
                     daemon=True).start()
    with daemon.session() as session:
        session.set(servers(server("web", real("127.0.0.1", 8080), *WEB)
                            + server("other", real("127.0.0.1", 8080), *OTHER)
                            + server("mark", mark=7)))
        opened = [socket.create_connection(where, 10) for where in (WEB, WEB, WEB, OTHER)]
        wait_for(lambda: len(accepted) == 4, "the connections")
        yield session
    for connection in opened + [connection for connection, _ in accepted] + [listener]:
        connection.close()
    for address, _ in (WEB, OTHER):
        subprocess.run(["ip", "address", "del", f"{address}/32", "dev", "lo"], check=True)


def connect(count=24):
    return start_python("client", CLIENTS, count)
