"""VRRP with real keepalived on the members of a device group."""

import re

import pytest

from group_sync import edit
from kit.pairs import fixture_shared_pair  # noqa: F401 (a fixture)
from netconf import wait_for
from vrrp import instance, vrrp

pytestmark = pytest.mark.engine("keepalived")


def test_unicast_peers_of_a_group_may_list_all_members(pair):
    peers = "".join(f"<unicast-peer><address>{one.address}</address></unicast-peer>"
                    for one in pair)
    assert "<ok/>" in edit(pair[0], vrrp(instance(more=peers, address="192.0.2.100")))
    for member, other in (pair, reversed(pair)):
        text = (member.run / "vrrp" / "keepalived.conf").read_text()
        assert re.search(r"unicast_peer {([^}]*)}", text)[1].split() == [other.address]
    wait_for(lambda: sorted(str(one.vrrp_state()) for one in pair)
             == ["backup", "master"], "one master", pause=0.2)


@pytest.mark.parametrize("family, network, prefix", [
    ("ipv4", "192.0.2.", "24"), ("ipv6", "2001:db8::", "64 nodad")], ids=["ipv4", "ipv6"])
def test_unicast_members_hear_each_other_on_a_further_address(pair, family, network, prefix):
    alpha, bravo = pair
    place = f"set vrrp instance {family}"
    for member in pair:
        member.node.ip(f"address add {network}2{member.number}/{prefix} dev eth0")
        alpha.do(*place.split(), "unicast-peer", f"{network}2{member.number}")
    alpha.node.ip(f"address add {network}19/{'32' if family == 'ipv4' else '128'} dev lo")
    alpha.do(*place.split(), "unicast-peer", f"{network}19")  # no source, since it is not on eth0
    alpha.do(*f"{place} address-family {family} interface eth0 vrid 60 advertise-interval 200ms "
             f"virtual-address {network}160".split())
    alpha.do("set", "--member", "alpha", "vrrp", "instance", family, "priority", "150")
    alpha.do("commit")
    wait_for(lambda: f"{network}21" in bravo.noria(
        "show", f"vrrp/instance[name='{family}']/master-address").out, "bravo to hear alpha",
        pause=0.3)
    alpha.do("delete", "vrrp", "instance", family)
    alpha.do("commit")
    for member in pair:
        member.node.ip(f"address delete {network}2{member.number}/{prefix.split()[0]} dev eth0")


def test_one_member_of_a_group_at_most_has_priority_255(pair):
    alpha, _ = pair
    owned = {"name": "owned", "vrid": 52, "address": "192.0.2.101"}
    assert "Several members" in edit(alpha, vrrp(instance(priority=255, **owned)))
    assert "<ok/>" in edit(alpha, vrrp(instance(priority=255, **owned)), "candidate")
    assert "Several members" in alpha.noria("validate").err
    alpha.do("discard")
    assert "<ok/>" in edit(alpha, vrrp(instance(**owned)))
    alpha.do("set", "--member", "alpha", "vrrp", "instance", "owned", "priority", "255")
    alpha.do("commit")
    alpha.do("set", "--member", "bravo", "vrrp", "instance", "owned", "priority", "255")
    assert "Several members" in alpha.noria("commit").err
    alpha.do("discard")


def boot(member):
    """Start a member that has lost its keepalived. Returns a function for its log since then."""
    seen = len(member.log())
    member.kill_keepalived()
    member.start()
    return lambda: member.log()[seen:]


def test_vrrp_waits_for_the_catch_up_with_the_group_but_not_for_ever(pair):
    alpha, bravo = pair
    late = {"name": "late", "vrid": 53, "address": "192.0.2.102"}
    assert "<ok/>" in edit(alpha, vrrp(instance(**late)))
    wait_for(lambda: bravo.vrrp_state("late") in ("backup", "master"), "keepalived")
    bravo.stop()
    assert "<ok/>" in edit(alpha, vrrp(instance(priority=90, **late)))
    log = boot(bravo)
    wait_for(lambda: "started keepalived" in log(), "keepalived")
    assert 0 < log().index("caught up with alpha") < log().index("started keepalived")
    # keepalived ends at once while the pid of the killed one is not free; the agent tries again.
    wait_for(lambda: bravo.vrrp_state("late") in ("backup", "master"), "keepalived")

    bravo.cut()
    seen = len(bravo.log())
    assert "took over a running keepalived" in bravo.restart().log()[seen:]
    bravo.stop()
    log = boot(bravo)
    wait_for(lambda: bravo.vrrp_state("late") == "master", "the address", pause=0.5)
    assert "when the node has caught up" in log() and "caught up with alpha" not in log()
