"""Drains and planned moves of two proxies, under the kinds of traffic that production has."""

import collections
import contextlib

import pytest

from netconf import wait_for
from test_proxies import clients, commit_example, start_proxy, start_python, wait_for_master
from test_readiness import ADDRESS, directors, refusal
from vrrp import run

pytestmark = pytest.mark.kernel

UDP_SERVER = """
import socket, sys
server = socket.socket(type=socket.SOCK_DGRAM)
server.bind((sys.argv[1], 514))
print(flush=True)
while True:
    server.sendto(socket.gethostname().encode(), server.recvfrom(64)[1])
"""

# Each line is answered with the node of each of eight flows, or with "nobody".
UDP_SENDERS = """
import select, socket, sys
def ask(sender):
    sender.sendto(b"?", (sys.argv[1], 514))
    return sender.recv(64).decode() if select.select([sender], [], [], 5)[0] else "nobody"
senders = [socket.socket(type=socket.SOCK_DGRAM) for _ in range(8)]
print(flush=True)
for line in sys.stdin:
    print(*map(ask, senders), flush=True)
"""

Proxies = collections.namedtuple("Proxies", "alpha bravo address stack")


@pytest.fixture(name="proxies")
def fixture_proxies(tmp_path, request):
    with directors(tmp_path, null=False) as (alpha, bravo), contextlib.ExitStack() as stack:
        start_proxy(alpha)
        start_proxy(bravo)
        address = commit_example(alpha, bravo, getattr(request, "param", "ipv4"))
        wait_for_master(alpha, bravo)
        yield Proxies(alpha, bravo, address, stack)


def start(stack, node, text, *arguments):
    process = stack.enter_context(start_python(node, text, *arguments))
    stack.callback(process.kill)
    process.stdout.readline()
    return process


def read_answers(process):
    print(file=process.stdin, flush=True)
    return set(process.stdout.readline().split())


def unties(member):
    return run(*member.node.prefix, "sysctl", "-n",
               "net.ipv4.vs.expire_quiescent_template").strip() == "1"


def test_traffic_of_udp_senders_and_sticky_clients_leaves_in_a_maintenance(proxies):
    alpha, bravo, _, stack = proxies
    alpha.commit("set virtual-server web persistence timeout 600",
                 f"set virtual-server log address {ADDRESS}:514 protocol udp scheduler rr "
                 "forwarding-method dr local-real-server true "
                 f"real-server {alpha.address}:514 real-server {bravo.address}:514")
    for member in (alpha, bravo):
        start(stack, member.node, UDP_SERVER, ADDRESS)
    senders = start(stack, alpha.switch, UDP_SENDERS, ADDRESS)
    assert read_answers(senders) == {"alpha", "bravo"}
    ask = stack.enter_context(clients(alpha.switch, ADDRESS))
    before = ask("open")
    member, other = (alpha, bravo) if before[0] == "alpha" else (bravo, alpha)

    assert "still has" in refusal(member, "group", "maintenance", "--timeout", "2s")
    wait_for(lambda: unties(other), "the parameter", pause=0.3)
    assert ask("open") == 24 * [member.name] + 24 * [other.name]
    ask(f"close {member.name}")
    assert "may reset" not in member.do("group", "maintenance", "--timeout", "30s")
    assert read_answers(senders) == {other.name}
    wait_for(lambda: not unties(alpha) and not unties(bravo), "the old parameter", pause=0.3)
