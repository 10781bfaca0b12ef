"""Drains and planned moves of two proxies, under the kinds of traffic that production has."""

import collections
import contextlib
import socket

import pytest

from kit.clients import Client
from kit.hosts import socket_in
from kit.nodes import ADDRESS
from kit.pairs import directors, refusal
from kit.proxies import commit_example, start_proxy, wait_for_master
from netconf import stays, wait_for
from sync_table import peer_answers

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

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

LISTENER = """
import socket, sys
listener = socket.create_server(("", int(sys.argv[1])), family=socket.AF_INET6, dualstack_ipv6=True)
print(flush=True)
sys.stdin.read()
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


def read_answers(process):
    print(file=process.stdin, flush=True)
    return set(process.stdout.readline().split())


def unties(member):
    return member.node.run("sysctl", "-n",
                           "net.ipv4.vs.expire_quiescent_template").strip() == "1"


def test_traffic_of_udp_senders_and_sticky_clients_leaves_in_a_maintenance(proxies):
    alpha, bravo, _, stack = proxies
    alpha.commit("set virtual-server web persistence timeout 600",
                 f"set virtual-server log address {ADDRESS}:514 protocol udp scheduler rr "
                 "forwarding-method dr local-real-server true "
                 f"real-server {alpha.address}:514 real-server {bravo.address}:514")
    for member in (alpha, bravo):
        member.node.start(UDP_SERVER, ADDRESS)
    senders = alpha.switch.start(UDP_SENDERS, ADDRESS)
    assert read_answers(senders) == {"alpha", "bravo"}
    client = stack.enter_context(Client(alpha.switch, ADDRESS))
    before = client.open()
    member, other = (alpha, bravo) if before[0] == "alpha" else (bravo, alpha)

    assert "still has" in refusal(member, "group", "maintenance", "--timeout", "2s")
    wait_for(lambda: unties(other), "the parameter", pause=0.3)
    assert client.open() == 24 * [member.name] + 24 * [other.name]
    client.leave(member.name)
    assert "may reset" not in member.do("group", "maintenance", "--timeout", "30s")
    assert read_answers(senders) == {other.name}
    wait_for(lambda: not unties(alpha) and not unties(bravo), "the old parameter", pause=0.3)


def test_traffic_of_other_sticky_clients_is_named_before_a_maintenance(proxies):
    alpha = proxies.alpha
    alpha.commit("set virtual-server web persistence timeout 600",
                 f"set virtual-server log address {ADDRESS}:514 protocol udp forwarding-method dr "
                 "real-server 192.0.2.77:514", "set virtual-server log persistence timeout 600")
    with socket_in(alpha.switch, socket.AF_INET, socket.SOCK_DGRAM) as sender:
        sender.sendto(b"?", (ADDRESS, 514))
    assert "sessions" not in alpha.do("call", "begin-maintenance", "dry-run", "true")
    alpha.commit("set virtual-server log real-server 192.0.2.77:514 weight 0")
    assert "end the sessions of log" in alpha.do("call", "begin-maintenance", "dry-run", "true")
    assert "sessions" not in alpha.do("fail-over")


def test_traffic_of_sticky_clients_stays_on_its_new_server_after_a_take_back(proxies):
    alpha, bravo, _, stack = proxies
    alpha.commit("set virtual-server web persistence timeout 600")
    alpha.do("drain", "--host", bravo.address, "--wait")
    client = stack.enter_context(Client(alpha.switch, ADDRESS))
    assert set(client.open()) == {"alpha"}
    client.leave("alpha")
    alpha.do("resume", "--host", bravo.address)
    alpha.do("group", "maintenance")
    assert set(client.open()) == {"bravo"}
    assert "has no real server for new clients" in alpha.do("drain", "--force", "--host",
                                                            bravo.address)
    alpha.do("resume", "--host", bravo.address)
    alpha.do("group", "take-back")
    assert set(client.open()) == {"bravo"}


def test_traffic_that_still_drains_keeps_the_maintenance_through_a_slow_boot(proxies):
    alpha, bravo, _, stack = proxies
    stack.enter_context(Client(alpha.switch, ADDRESS)).open()
    assert "still has" in refusal(alpha, "group", "maintenance", "--timeout", "6s")
    alpha.stop()
    alpha.cut()
    alpha.start()
    stays(lambda: alpha.status().findtext("duty") == "maintenance", "the maintenance", 25, 1)
    alpha.mend()
    stays(lambda: alpha.status().findtext("duty") == "maintenance", "the maintenance", 8, 1)


def connect_beside_ipvs(proxies, member, port):
    """Hold a connection to a port without a virtual server. Return how a warning names it."""
    member.node.start(LISTENER, port)
    proxies.stack.enter_context(Client(member.switch, proxies.address, port)).connect()
    return f"{proxies.address} port {port}. That port has no virtual server"


@pytest.mark.parametrize("proxies", ["ipv4", "ipv6"], indirect=True)
def test_traffic_to_a_port_without_a_virtual_server_is_named(proxies):
    alpha, bravo, _, _ = proxies
    warning = connect_beside_ipvs(proxies, alpha, "993")
    assert warning in alpha.do("call", "begin-maintenance", "dry-run", "true")
    assert alpha.status().findtext("duty") == "in-service"
    assert warning in alpha.do("group", "maintenance")
    warning = connect_beside_ipvs(proxies, bravo, "5432")
    assert warning in alpha.do("call", "end-maintenance", "wait", "40")


def test_traffic_without_connection_sync_gets_a_warning_from_each_move(proxies):
    alpha, bravo, _, stack = proxies
    alpha.commit("delete vrrp instance web keep-connections",
                 "set director main parameters sloppy-tcp true")
    for away, back in (("fail-over", "resume"), ("group hand-over", "group take-back")):
        wait_for_master(alpha, bravo)
        for command in (away, back):
            stack.enter_context(Client(alpha.switch, ADDRESS)).connect()
            assert "may reset the open connections of web" in alpha.do(*command.split()), command
    wait_for_master(alpha, bravo)
    assert "may reset" not in bravo.do("group", "hand-over") + bravo.do("group", "take-back")


def test_traffic_gets_a_warning_if_the_sync_daemons_follow_another_master(proxies):
    alpha, bravo, _, stack = proxies
    alpha.commit("delete vrrp instance web keep-connections",
                 "set vrrp instance other interface eth0 vrid 52 keep-connections eth0 "
                 "virtual-address 192.0.2.101/24",
                 "set --member bravo vrrp instance other priority 150")
    wait_for(lambda: "192.0.2.101/" in bravo.node.run("ip", "address")
             and "192.0.2.101/" not in alpha.node.run("ip", "address")
             and peer_answers(alpha), "the other master", pause=0.5)
    stack.enter_context(Client(alpha.switch, ADDRESS)).connect()
    assert "may reset the open connections of web" in alpha.do("group", "hand-over")


@pytest.mark.parametrize("name, proxies", [("alpha", "ipv4"), ("bravo", "ipv6")],
                         indirect=["proxies"])
def test_traffic_that_ipvs_has_forgotten_holds_a_maintenance_up(proxies, name):
    member = getattr(proxies, name)
    proxies.alpha.commit("set director main timeouts tcp 3s")
    count = proxies.stack.enter_context(Client(member.switch, proxies.address)).open().count(name)
    wait_for(lambda: "ESTABLISHED" not in member.node.run("ipvsadm", "-Lnc"),
             "IPVS to forget the connections", pause=0.5)
    done = member.noria("group", "maintenance", "--timeout", "5s")
    assert done.status == 1 and f"{count} connections to the real server" in done.err, done
    assert "may reset the idle connections" in done.out


@pytest.mark.packet_filter
def test_traffic_that_a_dnat_takes_from_ipvs_is_named(proxies):
    alpha, _, _, stack = proxies
    alpha.node.run(*"iptables-legacy -t nat -A PREROUTING -p tcp --dport 80 -j DNAT "
                   f"--to-destination {alpha.address}:80".split())
    stack.enter_context(Client(alpha.switch, ADDRESS)).connect()
    assert f"{ADDRESS} port 80. A DNAT rule" in alpha.do("group", "maintenance")


def test_traffic_stays_sticky_if_the_operator_says_so(proxies):
    alpha, _, _, stack = proxies
    alpha.commit("set virtual-server web persistence timeout 600",
                 "set director main parameters expire-quiescent-template false")
    client = stack.enter_context(Client(alpha.switch, ADDRESS))
    member = getattr(proxies, client.open()[0])
    assert "still has" in refusal(member, "group", "maintenance", "--timeout", "4s")
    assert set(client.open()) == {member.name}
