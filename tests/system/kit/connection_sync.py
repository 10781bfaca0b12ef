"""Connections that wait while a standby director learns them."""

import contextlib
import socket

import pytest

from kit.failover import host, inside
from kit.hosts import entered
from kit.vrrp_nodes import REAL
from verdict import Verdict
from vrrp import ADDRESS, run

CLIENT, OTHER, ADDRESS6 = "10.9.0.31", "10.9.0.2", "2001:db8:9::1"
INSTANCE = f"set vrrp instance web interface eth0 vrid 51 virtual-address {ADDRESS}/24\n"
WEB = f"set virtual-server web address {ADDRESS}:80 real-server {REAL}:80\n"

LARGE = 21000
PREFERRED = "set vrrp instance web priority 150\n"


def read_counters(node):
    """The templates, the active and the inactive connections of each real server."""
    return run(*inside(node), "ipvsadm", "-Ln", "--persistent-conn").splitlines()[1:]


class Waiting:
    """Connections through nat, on which the client only waits."""

    def __init__(self, stack, bridge):
        self.stack, self.ends = stack, []
        self.client = stack.enter_context(host(bridge, "client", CLIENT))
        real = stack.enter_context(host(bridge, "real", REAL))
        run("ip", "netns", "exec", real, "sh", "-ec", f"ip route add {CLIENT} via {ADDRESS}; "
            "sysctl -qw net.ipv4.conf.all.accept_redirects=0 net.ipv4.conf.eth0.accept_redirects=0")
        with entered(real):
            self.listener = stack.enter_context(socket.create_server(("", 80)))
        self.listener.settimeout(60)

    def connect(self):
        with entered(self.client):
            client = self.stack.enter_context(socket.create_connection((ADDRESS, 80), 60))
        self.ends.append((client, self.stack.enter_context(self.listener.accept()[0])))

    def hear_the_server(self):
        for client, server in self.ends:
            server.send(b"!")
            assert client.recv(1) == b"!"


@pytest.fixture(name="waiting")
def fixture_waiting(bridge):
    with contextlib.ExitStack() as stack:
        yield Waiting(stack, bridge)


def find_learning(node):
    with node.daemon.session() as session:
        return str(Verdict(session).find("vrrp-learning"))
