"""noria fail-over, and two masters that ignore each other's advertisements."""

import sys

import pytest

from cli import noria
from kit.vrrp_nodes import fixture_bridge, fixture_nodes, fixture_pair  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from vrrp import instance, run

pytestmark = pytest.mark.engine("keepalived")


@pytest.mark.smoke
def test_a_fail_over_lasts_until_resume(pair):
    first, second = pair
    done = noria(first.daemon, "fail-over", "--reason", "new kernel")
    assert (done.status, done.err) == (0, "") and "web: 10.9.0.12 has the addresses" in done.out
    assert second.holds() and not first.holds()
    with first.daemon.session() as session:
        assert session.get("vrrp/instance/order/kind") == ["fail-over"]
        assert session.get("vrrp/instance/order/until") == []
    assert "fail-over by root, until resume: new kernel" in noria(first.daemon, "vrrp").out
    assert noria(first.daemon, "resume").status == 0
    wait_for(lambda: first.holds() and not second.holds(), "the address to come back")
    assert noria(first.daemon, "resume").status == 3, "there is nothing to resume"


def test_a_fail_over_to_nobody_is_refused(nodes):
    alone = nodes(1)
    alone.set(instance())
    wait_for(lambda: alone.state() == "master", "the election")
    assert noria(alone.daemon, "fail-over", "wbe").status == 3
    done = noria(alone.daemon, "fail-over", "web")
    assert done.status == 1 and "undone: the VRRP instance web is served by no other" in done.err
    wait_for(alone.holds, "the address", 8)  # before the order would have ended by itself
    assert noria(alone.daemon, "fail-over", "--force").status == 0
    wait_for(lambda: not alone.holds(), "the address to go")
    assert noria(alone.daemon, "resume", "--vrrp", "web").status == 0
    wait_for(alone.holds, "the address")


def test_a_backup_gives_up_only_beside_a_master(pair):
    first, second = pair
    assert "10.9.0.11 has the addresses" in noria(second.daemon, "fail-over").out
    assert noria(second.daemon, "resume").status == 0
    assert first.holds()


def test_a_fail_over_with_an_end_is_not_made_to_last_for_nobody(nodes):
    alone = nodes(1)
    alone.set(instance())
    wait_for(lambda: alone.state() == "master", "the election")
    assert noria(alone.daemon, *"call vrrp instance web fail-over hold-time 60".split()).status == 0
    wait_for(lambda: alone.state() == "fault", "the order")
    assert noria(alone.daemon, "fail-over").status == 1
    wait_for(alone.holds, "the address", 8)


def test_the_action_says_when_its_order_ends(pair):
    done = noria(pair[0].daemon, *"call vrrp instance web fail-over".split())
    assert done.lines[0] == "Done." and "The order fail-over ends by itself in " in done.lines[1]


V2 = "<version>vrrp-v2</version><authentication><password>{}</password></authentication>"


@pytest.mark.parametrize("own, other, cause", [
    ({}, {"vrid": 52}, "It has virtual-router-id 52, and this node 51."),
    ({"interval": 100}, {"interval": 100, "more": "<version>vrrp-v2</version>"},
     "It has version vrrp-v2, and this node vrrp-v3."),
    ({"interval": 100, "more": V2.format("abc")}, {"interval": 100, "more": V2.format("abd")},
     "Compare authentication")], ids=["id", "version", "password"])
def test_two_nodes_with_one_address_are_not_well(nodes, own, other, cause):
    first, second = nodes(1), nodes(2)
    first.set(instance(priority=150, **own))
    second.set(instance(**other))
    for node in (first, second):
        wait_for(lambda one=node: noria(one.daemon).status == 2, "the alarm", pause=0.5)
    assert f"10.9.0.12 holds an address of this instance, too. {cause}" in noria(first.daemon).out
    second.set(instance(**{"more": "<version>vrrp-v3</version>", **own}))
    wait_for(lambda: "vrrp-split-brain" not in noria(first.daemon).out, "its end", pause=0.5)
    stays(lambda: "vrrp-split-brain" not in noria(first.daemon).out, "no alarm", 2, 0.5)


# One advertisement of version 3 for 10.9.0.1, with an interval of 0.2 s. Its router ID is 52, so
# keepalived drops it, and only the agent takes notice.
ADVERTISE = """
import socket, sys, time
sender = socket.socket(socket.AF_INET, socket.SOCK_RAW, 112)
sender.setsockopt(socket.IPPROTO_IP, socket.IP_TTL, 255)
for _ in range(int(sys.argv[1])):
    sender.sendto(bytes([0x31, 52, 100, 1, 0, 20, 0, 0, 10, 9, 0, 1]), ("10.9.0.11", 0))
    time.sleep(float(sys.argv[2]))
"""


def test_only_a_series_from_another_node_is_a_second_master(nodes):
    master, other = nodes(1), nodes(2)

    def advertise(node, count, pause):
        run("ip", "netns", "exec", node.name, sys.executable, "-c", ADVERTISE, count, pause)
        return "vrrp-split-brain" in noria(master.daemon).out

    master.set(instance())
    wait_for(lambda: master.state() == "master", "the election")
    assert not advertise(master, "16", "0.2"), "the node is among its own unicast peers"
    assert not advertise(other, "2", "3"), "two moves bring one advertisement each"
    wait_for(lambda: advertise(other, "16", "0.2"), "the alarm")
