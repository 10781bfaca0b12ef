"""The verdict on the members of a device group."""

import os
import signal

import pytest

from cli import advice_of
from group_sync import edit, lose_journal, obey, server, weight
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import wait_until_whole
from netconf import stays, wait_for
from verdict import Verdict, wait_until_not_well, wait_until_well
from vrrp import instance, vrrp

pytestmark = pytest.mark.engine("device group")

ALARMS = "alarms/alarm-list/alarm/alarm-type-id"


def well(*members):
    for member in members:
        with member.session() as session:
            wait_until_well(session, pause=0.2)


def lasting(member, kind):
    """Wait for the alarm of a kind. Returns its condition."""
    with member.session() as session:
        return wait_for(lambda: (found := Verdict(session).find(kind)) and found.is_alarm and found,
                        f"{kind} on {member.name}", pause=0.5)


@pytest.fixture(name="directors")
def fixture_directors(group_factory):
    """A pair with a VRRP instance, which has just joined."""
    members = [group_factory.add().start() for _ in range(2)]
    assert "<ok/>" in edit(members[0], vrrp(instance(address="192.0.2.100", interval=50)))
    members[1].join(members[0], "--take-group")
    return members


def test_the_verdict_of_a_healthy_pair_has_no_alarm(directors):
    alpha, bravo = directors

    def master(member):
        wait_for(lambda: member.vrrp_state() == "master", "the master", pause=0.2)
        well(alpha, bravo)
    alpha.do("set", "--member", "alpha", "vrrp", "instance", "web", "priority", "150")
    alpha.do("commit")
    master(alpha)
    assert "<ok/>" in edit(bravo, server("shop", 1))
    assert "<ok/>" in edit(alpha, server("shop", 1, weight=7), "candidate")
    alpha.do("commit", "--confirm", "10m")
    well(alpha, bravo)
    alpha.do("commit")
    bravo.do("drain", "--host", "198.51.100.11")
    bravo.do("resume", "--host", "198.51.100.11")
    alpha.do("group", "hand-over")
    master(bravo)
    with alpha.session() as session:
        assert "ordered: web (handed over by root)" in Verdict(session).summary
    alpha.restart()
    master(bravo)
    alpha.do("group", "take-back")
    master(alpha)
    with alpha.session() as first, bravo.session() as second:
        stays(lambda: first.get(ALARMS) + second.get(ALARMS) == [], "no alarm", 6, 1)


def test_the_verdict_names_an_instance_without_a_master_and_a_shared_address(directors):
    alpha, bravo = directors
    assert "<ok/>" in edit(alpha, vrrp(instance("lost", vrid=52, interface="eth7")) + server(
        "shop", 1, more="<bind-address><interface>eth0</interface></bind-address>") + server(
        "anycast", 2, more="<bind-address><interface>lo</interface></bind-address>"))
    for member in directors:  # the stand-in of IPVS places no address
        member.node.ip("address add 203.0.113.1/32 dev eth0", "address add 203.0.113.2/32 dev lo")
    for member in directors:
        shared = lasting(member, "group-address-shared")
        assert shared.status == "critical" and "203.0.113.1," in shared.text
    bravo.node.ip("address del 203.0.113.1/32 dev eth0")
    wait_for(lambda: "group-address-shared" not in alpha.alarms(), "its end", pause=0.5)
    assert "instance lost." in lasting(alpha, "group-no-master").text
    advice = advice_of(alpha.alarms()["group-no-master"], "noria")
    assert "lost" in alpha.noria(*advice.split()[1:]).out


def test_the_verdict_sees_a_member_without_the_commit_on_trial(group_factory):
    alpha, bravo = group_factory(2)
    assert "<ok/>" in edit(alpha, server("web", 1))
    assert "<ok/>" in edit(alpha, server("web", 1, weight=77), "candidate")
    alpha.do("commit", "--confirm", "10m")
    bravo.restart()
    for member in (alpha, bravo):
        assert lasting(member, "group-member-behind").resource.endswith("'bravo']")
        assert member.states() == {"alpha": "level", "bravo": "behind"}
    alpha.do("commit")
    well(alpha, bravo)
    assert weight(bravo, "web") == "77"


def test_the_verdict_sees_members_that_have_all_lost_their_journals(group_factory):
    alpha, bravo = pair = group_factory(2)
    for member in pair:
        lose_journal(member)
    for member in pair:
        member.start()
    wait_until_whole(*pair)
    assert "'noria group sync --from bravo'" in edit(alpha, server("web", 1))
    assert "start anew" in obey(bravo, lasting(bravo, "group-member-joining").text)
    well(alpha, bravo)
    assert "<ok/>" in edit(alpha, server("web", 1, weight=5))
    assert weight(bravo, "web") == "5"


def test_the_verdict_is_not_well_while_a_member_or_corosync_hangs(group_factory):
    alpha, bravo = group_factory(2)
    well(alpha, bravo)
    with alpha.session() as session:
        with bravo.hanging():
            silent = wait_until_not_well(session).find("member-silent")
            assert silent.resource.endswith("'bravo']") and alpha.noria("status").status == 1
        well(alpha, bravo)
        corosync = alpha.child("noria-group", "corosync")
        os.kill(corosync, signal.SIGSTOP)
        assert "corosync does not answer" in lasting(alpha, "agent-stalled").text
        wait_until_not_well(session)
        os.kill(corosync, signal.SIGKILL)
    well(alpha, bravo)
