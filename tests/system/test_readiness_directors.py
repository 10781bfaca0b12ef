"""A director takes the address when it forwards, and knows the open connections. Real IPVS."""

import pytest

from kit.clients import Client
from kit.failover import (commit, fixture_client, host, runs_daemon,  # noqa: F401 (a fixture)
                          serving, wait_for_master)
from kit.hosts import program
from kit.nodes import ADDRESS
from kit.pairs import fixture_gateways, instance, refusal, set_forwarding  # noqa: F401 (a fixture)
from kit.vrrp_nodes import REAL, fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from sync_table import peer_answers

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

SYNCHRONISED = f"""set virtual-server web address 10.9.0.1:80 forwarding-method dr
set virtual-server web real-server {REAL}:80
set vrrp instance web interface eth0 vrid 51 virtual-address 10.9.0.1/24
set director main sync-daemon vrrp-instance web
set director main sync-daemon master interface eth0
set director main sync-daemon backup interface eth0
"""


def test_readiness_has_a_new_director_learn_the_connections_first(nodes, bridge, client):
    first, second = (nodes(number, null=False) for number in (1, 2))
    with host(bridge, "real", REAL) as name, serving(name):
        commit(second, SYNCHRONISED)
        wait_for(lambda: runs_daemon(second, "master"), "the first master", pause=0.5)
        assert client.keep_busy() == 8
        stays(lambda: client.count() == 8, "the connections", 4, 1)  # their start has been sent
        second.daemon.stop()  # nobody answers the request for the table, as with version 0.3.0
        commit(first, SYNCHRONISED, "set vrrp instance web priority 150 initial-state master\n")
        stays(lambda: not first.holds(), "the master", 15, 1)
        second.daemon.start()
        wait_for_master(first, second)
        assert client.count() == client.count() == 8


def test_readiness_refuses_a_take_back_without_forwarding(gateways):
    alpha, bravo = gateways
    set_forwarding(alpha, 1)
    set_forwarding(bravo, 1)
    alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server 198.51.100.21:80",
                 *instance("web", 51, ADDRESS), "set vrrp instance web advertise-interval 100",
                 "set vrrp instance web virtual-address 198.51.100.100/24 interface eth1")
    wait_for(lambda: alpha.answerer() == "real", "the service", pause=0.5)
    alpha.do("group", "hand-over")
    set_forwarding(alpha, 0)
    assert "net.ipv4.ip_forward=1" in refusal(alpha, "group", "take-back")
    stays(lambda: alpha.answerer() == "real", "the service", 5, 0.5)
    set_forwarding(alpha, 1)
    assert "alpha is master" in alpha.do("group", "take-back")
    assert alpha.answerer() == "real"


# Clients that send a single SYN each, as forged ones do.
SCAN = f"""
import socket, time
print(flush=True)
while not time.sleep(0.1):
    with socket.socket() as client:
        client.setblocking(False)
        client.connect_ex(("{ADDRESS}", 80))
"""


def serve_web(gateways, *more):
    """The real server of web does not exist, and no check tells that."""
    alpha, bravo = gateways
    for member in gateways:
        set_forwarding(member, 1)
        # IPVS would count the ICMP error of a failed ARP request as a reply.
        member.node.ip("neighbour add 198.51.100.22 lladdr 02:00:00:00:00:22 dev eth1")
    alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server 198.51.100.22:80",
                 *instance("web", 51, ADDRESS), *more,
                 "set vrrp instance web virtual-address 198.51.100.100/24 interface eth1")
    wait_for(alpha.holds, "the master", pause=0.2)
    bravo.wait_until("ready", alpha)


def await_silence(member):
    wait_for(lambda: "no replies" in member.noria("servers").out, "the finding", pause=0.3)


OFTEN = "set director main reconciliation interval 1s"


@pytest.mark.parametrize("method, status", [("nat", 2), ("dr", 1)])
def test_traffic_decides_no_move_and_lifts_no_guard(gateways, method, status):
    alpha, bravo = gateways
    serve_web(gateways, OFTEN, f"set virtual-server web forwarding-method {method}",
              "set commit-policy refuse-loss true")
    with program(alpha.switch, SCAN):
        await_silence(alpha)
        assert alpha.noria("status").status == status
        assert ("critical" in alpha.noria("alarms").out) == (method == "nat")
        alpha.do("delete", "virtual-server", "web")
        stays(lambda: "--accept-loss" in refusal(alpha, "commit"), "the guard", 3, 0.5)
        alpha.do("discard")
        alpha.do("group", "maintenance")
        assert alpha.noria("status").status != 2
        await_silence(bravo)
        assert "alpha is master" in alpha.do("group", "take-back")
        assert bravo.noria("status").status != 2
        await_silence(alpha)
        assert alpha.holds() and alpha.noria("status").status == status


def test_missing_replies_end_when_the_clients_go_to_another_member(gateways):
    """Alpha keeps another service, so bravo does not cover its whole director."""
    alpha, bravo = gateways
    serve_web(gateways, "set director main reconciliation interval 3s",
              *instance("other", 52, "192.0.2.101"),
              "set virtual-server other address 192.0.2.101:80 real-server 198.51.100.21:80")
    with program(alpha.switch, SCAN):
        await_silence(alpha)
        alpha.do("fail-over", "web")
    assert bravo.holds()
    wait_for(lambda: "replies-missing" not in alpha.alarms(), "the alarm's end", 11, 0.3)
    alpha.do("resume")
    wait_for(alpha.holds, "the return", pause=0.2)
    assert alpha.noria("status").status != 2


@pytest.mark.parametrize("before, change, is_kept", [
    ("nat", "forwarding-method dr", False), ("dr", "forwarding-method nat", False),
    ("dr", "source-nat false", True)])
def test_a_watch_takes_a_guess_only_after_a_new_method(gateways, before, change, is_kept):
    """Each of the changes is watched for 14 s."""
    alpha, _ = gateways
    serve_web(gateways, OFTEN, f"set virtual-server web forwarding-method {before}")
    alpha.do("set", "virtual-server", "web", *change.split())
    with program(alpha.switch, SCAN):
        done = alpha.noria("commit", "--watch", COLUMNS="400")
        assert (done.status == 0) == is_kept, done
        assert is_kept or "rolled back" in done.err
        if is_kept:
            assert "no replies" in alpha.noria("servers").out


def test_readiness_says_which_connections_a_move_would_lose(gateways):
    """The multicast never passes. A standby that has heard its master once would not be ready."""
    alpha, bravo = gateways
    alpha.switch.ip(f"link set {bravo.port(1)} type bridge_slave mcast_flood off mcast_router 0",
                    "link set switch1 type bridge mcast_snooping 0")
    set_forwarding(alpha, 1)
    set_forwarding(bravo, 1)
    alpha.commit(f"set virtual-server web address {ADDRESS}:81 real-server 198.51.100.21:81",
                 *instance("web", 51, ADDRESS),
                 "set vrrp instance web virtual-address 198.51.100.100/24 interface eth1",
                 "set vrrp instance web keep-connections eth1",
                 "set director main parameters sloppy-tcp false")
    wait_for(alpha.holds, "the master", pause=0.5)
    bravo.wait_until("ready", alpha)
    with Client(alpha.switch, ADDRESS, 81).connect(40):
        wait_for(lambda: "bravo knows" in alpha.noria("diagnose", "web", COLUMNS="400").out,
                 "the warning", pause=1)
        wait_for(lambda: not peer_answers(alpha), "the silence", pause=0.5)
        assert "multicast" in alpha.do("group", "hand-over")
        alpha.do("group", "take-back")
        alpha.switch.ip(f"link set {bravo.port(1)} type bridge_slave mcast_flood on")
        wait_for(lambda: peer_answers(alpha), "an answer", pause=0.5)
        assert "bravo knows" not in alpha.noria("diagnose", "web", COLUMNS="400").out
        assert "may reset" not in alpha.do("group", "hand-over")


def test_slips_of_the_method_are_not_blamed_on_the_sync_daemons(gateways):
    alpha, bravo = gateways
    set_forwarding(alpha, 1)
    set_forwarding(bravo, 1)
    alpha.commit(f"set virtual-server web address {ADDRESS}:81 real-server 198.51.100.21:81",
                 *instance("web", 51, ADDRESS),
                 "set vrrp instance web virtual-address 198.51.100.100/24 interface eth1",
                 "set vrrp instance web keep-connections eth1")
    wait_for(alpha.holds, "the master", pause=0.5)
    with Client(alpha.switch, ADDRESS, 81).connect() as client:
        alpha.commit("set virtual-server web forwarding-method dr")
        client.knock(6)
        bravo.wait_until("ready", alpha)
        for member in gateways:
            found = member.noria("diagnose", "web", COLUMNS="400").out
            assert ADDRESS in found and "bravo knows" not in found
