"""The schedulers sh and mh send no client to a real server that cannot take it."""

import subprocess

import pytest

from cli import noria
from netconf import real, server, servers, wait_for
from test_traffic import fixture_network  # noqa: F401 - a fixture

pytestmark = pytest.mark.kernel

# Connects from many ports and stays connected; says how many were refused, and waits.
CLIENTS = """
import socket, sys
clients = [socket.socket() for _ in range(24)]
print(sum(bool(client.connect_ex(("192.0.2.80", 80))) for client in clients), flush=True)
sys.stdin.read()
"""


def connect():
    return subprocess.Popen(["ip", "netns", "exec", "client", "/usr/bin/python3", "-c", CLIENTS],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


@pytest.mark.parametrize("scheduler", ["sh", "mh"])
def test_no_client_is_refused(network, ipvs, daemon, session, scheduler):
    def configure(first):
        session.set(servers(server(
            "web", f"<scheduler>{scheduler}</scheduler><scheduler-flags>port</scheduler-flags>"
            + real("198.51.100.11", 80, first) + real("198.51.100.12", 80), "192.0.2.80", 80,
            operation="replace")))

    configure("")
    with connect() as staying:
        assert staying.stdout.readline() == "0\n"
        assert noria(daemon, "drain", "web", "198.51.100.11").status == 0
        wait_for(lambda: "fallback" in ipvs("-Sn"), "the drain")
        with connect() as new:
            assert new.stdout.readline() == "0\n"
    assert noria(daemon, "resume", "web").status == 0
    for limit in ("<weight>0</weight>", "<upper-threshold>3</upper-threshold>"):
        configure(limit)
        with connect() as new:
            assert new.stdout.readline() == "0\n", limit
