"""Members that are directors and real servers: local-real-server, and a maintenance's drain."""

import collections
import concurrent.futures
import contextlib
import re
import struct
import sys

import pytest

from daemon import SOURCE
from group_sync import in_sync
from kit.ansible_modules import ManagedAgent
from kit.clients import Client
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import ADDRESS
from kit.pairs import directors, refusal
from kit.proxies import NETWORK6, commit_example, start_proxy, wait_for_master
from netconf import stays, wait_for
from sync_table import SYNC_GROUP, make_entry
from vrrp import run

from plugins.plugin_utils import duty, orders
from plugins.plugin_utils.session import Failure


def read_set_up(member, address=ADDRESS):
    """Whether the loopback has the address, then arp_ignore and arp_announce."""
    prefix = member.node.prefix
    return (bool(run(*prefix, "ip", "address", "show", "dev", "lo", "to", address)),
            *map(int, run(*prefix, "sysctl", "-n", "net.ipv4.conf.all.arp_ignore",
                          "net.ipv4.conf.all.arp_announce").split()))


def describe_tables(*members):
    script = "hostname; ipvsadm -Ln; ipvsadm -Lnc; ss -tn"
    return "".join(member.node.run("sh", "-c", script) for member in members)


def clear_tables(*members):
    """With IPv6, IPVS would hold on to eth0, and the kernel could not delete the namespaces."""
    for member in members:
        member.stop()
        member.node.run("ipvsadm", "-C")


def read_drains(member):
    with member.session() as session:
        return session.get("host-orders/host/reason")


def wait_for_drains(members, *reasons):
    wait_for(lambda: all(read_drains(member) == list(reasons) for member in members),
             f"the drains {reasons}", pause=0.2)


@pytest.mark.kernel
@pytest.mark.parametrize("family", ["ipv4", "ipv6"])
def test_proxies_are_patched_in_turn_without_a_loss(tmp_path, family):
    with directors(tmp_path, null=False) as (alpha, bravo), contextlib.ExitStack() as stack:
        start_proxy(alpha)
        start_proxy(bravo)
        address = commit_example(alpha, bravo, family)
        client = stack.enter_context(Client(alpha.switch, address))
        wait_for_master(alpha, bravo)
        for member, other in ((alpha, bravo), (bravo, alpha)):
            before = client.open()
            assert set(before[-24:]) == {"alpha", "bravo"}
            named = f"{before.count(member.name)} connections to the real server"
            wait_for(lambda: named in refusal(member, "group", "maintenance", "--timeout", "2s"),
                     "the command to name the connections")
            assert client.open() == before + 24 * [other.name]
            rest = client.leave(member.name)
            done = member.noria("group", "maintenance", "--timeout", "30s")
            assert done.status == 0, describe_tables(alpha, bravo)

            member.stop_service()
            member.power_off()
            member.node.run("sh", "-ec", f"ip address flush to {address}; ipvsadm -C; "
                            "ip route flush table local proto 110; "
                            "sysctl -qw net.ipv4.conf.all.arp_ignore=0 "
                            "net.ipv4.conf.all.arp_announce=0")
            assert client.open() == rest + 24 * [other.name]
            start_proxy(member)
            member.start()
            assert read_set_up(member, address) == {"ipv4": (True, 1, 2),
                                                    "ipv6": (True, 0, 0)}[family]
            member.wait_for_present(alpha, bravo)
            member.do("group", "take-back")
            wait_for_master(alpha, bravo)
            wait_for(lambda: alpha.node.run("ipvsadm", "-Sn").count("-w 1") == 4,
                     "all real servers", pause=0.5)
            assert client.ask() == rest + 24 * [other.name]
        for member in (alpha, bravo):
            with member.session() as session:
                alarms = session.get("alarms/alarm-list/alarm/alarm-type-id")
            assert not [alarm for alarm in alarms if "real-server" in alarm or "quorum" in alarm]
        clear_tables(alpha, bravo)


def read_own_routes(member):
    """The number of routes for the node's own clients, and accept_local."""
    routes = member.node.run(*"ip route show table local proto 110".split())
    return (len(routes.splitlines()),
            int(member.node.run("sysctl", "-n", "net.ipv4.conf.all.accept_local")))


@pytest.mark.kernel
@pytest.mark.parametrize("family", ["ipv4", "ipv6"])
def test_traffic_of_the_master_reaches_both_proxies_on_both_ports(tmp_path, family):
    with directors(tmp_path, null=False) as (alpha, bravo):
        for member in (alpha, bravo):
            start_proxy(member)
            member.node.run("sysctl", "-qw", "net.ipv4.conf.all.rp_filter=1")
        address = commit_example(alpha, bravo, family)
        wait_for_master(alpha, bravo)
        source = "" if family == "ipv4" else f"{NETWORK6}11"
        for port in (80, 443):
            with Client(alpha.node, address, port, source) as client:
                assert set(client.open()) == {"alpha", "bravo"}
            with Client(bravo.node, address, port) as client:
                assert set(client.open()) == {"bravo"}
        clear_tables(alpha, bravo)


@pytest.mark.kernel
def test_traffic_outlives_a_maintenance_without_multicast_by_the_tunnel(tmp_path):
    def is_unheard():
        return "no other director is heard" in alpha.noria("diagnose", "--json", "https").out
    [tunnel] = re.findall("pre-up ip (.*)", (SOURCE / "docs/pair-recipes.md").read_text())
    run("modprobe", "vxlan")
    with directors(tmp_path, null=False) as (alpha, bravo):
        alpha.switch.ip("link set switch0 type bridge mcast_snooping 0")
        ports = alpha.switch.run(*"ip -br link show master switch0".split())
        for port in re.findall(r"^[^@ ]+", ports, re.M):
            alpha.switch.ip(f"link set {port} type bridge_slave mcast_flood off")
        for member, other in ((alpha, bravo), (bravo, alpha)):
            start_proxy(member)
            member.node.ip(tunnel.replace("192.0.2.12", other.address))
            member.node.ip(f"address add 10.51.0.1{member.number}/24 dev sync0")
            member.node.ip("link set sync0 up")
        commit_example(alpha, bravo, "ipv4")
        alpha.commit(*(f"set vrrp instance web unicast-peer {one.address}"
                       for one in (alpha, bravo)))
        wait_for(is_unheard, "the note", pause=1)
        alpha.commit("set vrrp instance web keep-connections sync0")
        wait_for(lambda: not is_unheard(), "the note to go", pause=1)
        wait_for_master(alpha, bravo)
        with Client(alpha.switch, ADDRESS, 443) as client:
            assert set(client.open()) == {"alpha", "bravo"}
            assert "443" in refusal(alpha, "group", "maintenance", "--timeout", "5s")
            client.open()
            rest = client.leave("alpha")
            alpha.do("group", "maintenance", "--timeout", "30s")
            assert client.ask() == rest
            alpha.do("group", "take-back")
            wait_for_master(alpha, bravo)
            assert client.ask() == rest


def send_stale_connection(sender, receiver, proxy):
    """Give a backup's IPVS an open connection to a member's proxy, for which no socket exists."""
    entry = make_entry(0, ADDRESS, proxy.address, flags=3)  # direct routing
    sender.node.run(sys.executable, "-c", f"""
import socket
out = socket.socket(type=socket.SOCK_DGRAM)
out.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton({sender.address!r}))
out.sendto({struct.pack("!BBHBBH", 0, 51, 8 + len(entry), 1, 1, 0) + entry!r}, {SYNC_GROUP})""")
    return "198.18.0.0:1024" in describe_tables(receiver)


@pytest.mark.kernel
def test_a_maintenance_waits_for_no_stale_copy_on_the_next_master(tmp_path):
    with directors(tmp_path, null=False) as (alpha, bravo):
        start_proxy(alpha)
        start_proxy(bravo)
        commit_example(alpha, bravo, "ipv4")
        wait_for_master(alpha, bravo)
        wait_for(lambda: send_stale_connection(alpha, bravo, alpha), "the stale connection",
                 pause=0.5)
        with Client(alpha.switch, ADDRESS) as client:
            assert "alpha" in client.open()
            assert "connections" in refusal(alpha, "group", "maintenance", "--timeout", "5s")
            client.leave("alpha")
            done = alpha.noria("group", "maintenance", "--timeout", "20s")
        assert done.status == 0, describe_tables(alpha, bravo)


@pytest.mark.kernel
def test_proxies_wait_neither_for_closed_connections_nor_beside_a_dead_proxy(tmp_path):
    with directors(tmp_path, null=False) as (alpha, bravo), contextlib.ExitStack() as stack:
        start_proxy(alpha)
        start_proxy(bravo)
        client = stack.enter_context(Client(alpha.switch, commit_example(alpha, bravo, "ipv4")))
        wait_for_master(alpha, bravo)
        wait_for(lambda: send_stale_connection(alpha, bravo, bravo), "the stale connection",
                 pause=0.5)
        bravo.do("group", "maintenance", "--timeout", "20s")
        bravo.do("group", "take-back")
        wait_for_master(alpha, bravo)

        assert "alpha" in client.open()
        command = stack.enter_context(concurrent.futures.ThreadPoolExecutor()).submit(
            refusal, alpha, "group", "maintenance")
        wait_for(lambda: "connections" in (alpha.status().findtext("maintenance/remaining") or ""),
                 "the drain", pause=0.5)
        stays(command.running, "the command's wait", 5, 0.5)
        bravo.stop_service()
        assert "do not switch alpha off" in command.result()
        wait_for_drains((alpha, bravo))


@pytest.mark.kernel
def test_proxies_get_and_lose_what_direct_routing_needs(tmp_path):
    with directors(tmp_path, null=False) as (alpha, bravo):
        bravo.node.run("sysctl", "-qw", "net.ipv4.conf.all.arp_ignore=2",
                       "net.ipv4.conf.all.arp_announce=1")
        alpha.commit(f"set virtual-server web address {ADDRESS}:80 forwarding-method dr "
                     f"local-real-server true real-server {alpha.address}:80")
        assert (read_set_up(alpha), read_set_up(bravo)) == ((True, 1, 2), (True, 2, 2))
        assert (read_own_routes(alpha), read_own_routes(bravo)) == ((1, 1), (0, 1))
        alpha.commit(f"set virtual-server web real-server {bravo.address}:80")
        assert read_own_routes(bravo) == (1, 1)
        assert "is in no VRRP instance" in " ".join(alpha.noria().out.split())
        alpha.do(*"set virtual-server web bind-address interface eth0".split())
        assert "local-real-server" in refusal(alpha, "commit")
        alpha.do("discard")

        bravo.node.ip(f"address delete {ADDRESS}/32 dev lo")
        wait_for(lambda: read_set_up(bravo)[0], "the address to return", pause=0.2)
        bravo.restart()
        in_sync(alpha, bravo)
        alpha.commit("delete virtual-server web local-real-server")
        assert (read_set_up(alpha), read_set_up(bravo)) == ((False, 0, 0), (False, 2, 1))
        assert read_own_routes(alpha) == read_own_routes(bravo) == (0, 0)


@pytest.fixture(name="pair")
def fixture_pair(group_factory):
    """The loopback's address names another real server on each member, so nothing may drain it."""
    alpha, bravo = pair = group_factory(2)
    in_sync(*pair)
    alpha.do("configure", text=f"set virtual-server web address {ADDRESS}:80 "
             f"real-server {alpha.address}:80 real-server {bravo.address}:80\n"
             f"set virtual-server own address {ADDRESS}:81 real-server 127.0.0.1:81\ncommit\n")
    return pair


def test_a_maintenance_ends_only_its_own_drain(pair):
    alpha, bravo = pair
    alpha.do("call", "begin-maintenance")
    assert alpha.address in alpha.status().findtext("maintenance/remaining")
    wait_for_drains(pair, "noria group maintenance alpha")
    advice = bravo.do("resume", "--host", alpha.address)
    assert "take-back alpha" in advice and "noria resume web" not in advice
    bravo.do("group", "take-back")
    alpha.restart()
    wait_for_drains(pair, "noria group maintenance alpha")
    bravo.stop()
    alpha.do("call", "end-maintenance")
    bravo.start()
    wait_for_drains(pair)

    drain = ("drain", "--host", alpha.address, "--reason", "new disk")
    for steps in ((("call", "begin-maintenance"), drain), (drain, ("call", "begin-maintenance"))):
        for words in (*steps, ("group", "take-back")):
            alpha.do(*words)
        wait_for_drains(pair, "new disk")
    alpha.do("call", "begin-maintenance")
    bravo.do("resume", "--host", alpha.address)
    wait_for_drains(pair, "noria group maintenance alpha")

    alpha.do("drain", "web", f"{alpha.address}:80", "--reason", "new release")
    alpha.do("group", "take-back")
    wait_for_drains(pair)
    assert "new release" in bravo.do("servers", "web")


def test_ansible_waits_for_the_drain_of_a_maintenance_and_keeps_its_own(pair):
    """No IPVS counts the connections here, so the drain never ends."""
    alpha, _ = pair
    task = {"reason": "patch", "timeout": 1, "force": False}
    with ManagedAgent(alpha).session() as session:
        with pytest.raises(Failure, match=f"the real server {alpha.address} port 80 of web"):
            duty.change(session, {**task, "state": "maintenance"}, False)
        drain = collections.defaultdict(lambda: None, task, order="drain", address=alpha.address)
        assert orders.give(session, drain, False)["changed"]
        duty.change(session, {**task, "state": "in-service"}, False)
    wait_for_drains(pair, "patch")


def test_only_a_forced_maintenance_drains_the_last_real_server(pair):
    alpha, bravo = pair
    alpha.do("configure", text="set virtual-server web health quorum 2\ncommit\n")
    assert "quorum" in refusal(alpha, "call", "begin-maintenance")
    alpha.do("configure", text="delete virtual-server web health\ncommit\n")
    bravo.do("call", "begin-maintenance")
    wait_for_drains(pair, "noria group maintenance bravo")
    bravo.kill()
    assert "no real server" in refusal(alpha, "call", "begin-maintenance")
    alpha.do("call", "begin-maintenance", "hand-over", "true")
    assert read_drains(alpha) == ["noria group maintenance bravo"]
    alpha.do("call", "begin-maintenance", "force", "true")
    alpha.wait_for_present(alpha)
    alpha.do("resume", "--host", bravo.address)
    assert read_drains(alpha) == ["noria group maintenance alpha"]
