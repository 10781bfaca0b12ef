"""Orders on real servers and hosts hold on all members of a device group."""

import subprocess

import pytest

from cli import NORIA
from group_sync import in_sync
from kit.group_orders import ONE, PLACED, TWO, WEB, agree, give, orders
from kit.networks import fixture_group_factory  # noqa: F401 (a fixture)
from kit.nodes import wait_until_whole
from kit.pairs import shared_members
from netconf import stays, wait_for
from verdict import Verdict

pytestmark = pytest.mark.engine("device group")


fixture_pair = shared_members(configuration=WEB)  # Each test leaves them without orders.


@pytest.mark.smoke
def test_group_order_holds_on_all_and_any_member_ends_it(pair):
    alpha, bravo = pair
    for words in (["override-weight", "weight", "7"], ["drain", "reason", "new disk"],
                  ["force-down"], ["force-up"]):
        if "lacking-member" in give(alpha, ONE, *words):  # the machine is busy
            agree(pair, {ONE: words[0]})
        assert orders(alpha) == orders(bravo) == {ONE: words[0]}
    with bravo.session() as session:
        assert session.get("virtual-servers/virtual-server/real-server/order/weight") == ["7"]
    bravo.do("resume", "web", ONE)
    agree(pair, {})
    bravo.do("drain", "web")
    agree(pair, {ONE: "drain", TWO: "drain"})
    alpha.do("resume", "web")
    agree(pair, {})


def test_group_order_for_a_host_holds_on_all(pair):
    alpha, bravo = pair
    give(bravo, ONE, "override-weight", "weight", "7")
    alpha.do("drain", "--host", ONE)
    agree(pair, {ONE: "drain"})
    bravo.do("resume", "--host", ONE)
    agree(pair, {ONE: "override-weight"})
    alpha.do("resume", "web", ONE)
    agree(pair, {})


def conditions_of_orders(member):
    with member.session() as session:
        return Verdict(session).kinds("ordered")


@pytest.mark.parametrize("name", ["web", "own"])
def test_group_order_reaches_what_is_placed_on_another_member(pair, name):
    alpha, bravo = pair
    entry = f"virtual-server web real-server {PLACED}:80" if name == "web" else "virtual-server own"
    if name == "own":
        alpha.do(*f"set {entry} address 192.0.2.101:80 real-server {PLACED}:80".split())
    alpha.do("set", "--member", "bravo", *entry.split())
    alpha.do("commit")
    for target in ([name], ["--host", PLACED]):
        alpha.do("drain", *target)
        wait_for(lambda: orders(bravo).get(PLACED) == "drain", "the drain")
        assert "Taken back" in alpha.do("resume", *target)
        agree(pair, {})
    command = [*alpha.node.prefix, NORIA, "--socket", alpha.socket, "drain", name, PLACED, "--wait"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as waiting:
        waits = any("Waiting for bravo" in line for line in waiting.stdout)
        waiting.kill()  # no engine ends a drain here
    assert waits and conditions_of_orders(alpha) == ["real-server-draining"]
    if name == "own":
        alpha.do("rename", *entry.split(), "shop")
        alpha.do("commit")
        assert conditions_of_orders(alpha) and orders(bravo)[PLACED] == "drain"
        entry = "virtual-server shop"
    alpha.do("delete", *entry.split())
    alpha.do("commit")
    assert not conditions_of_orders(alpha)


def test_group_drain_waits_for_all_members(pair):
    """No engine counts connections here, but a server that is forced down has drained."""
    alpha, bravo = pair
    give(alpha, ONE, "force-down")
    agree(pair, {ONE: "force-down"})
    alpha.do("drain", "--host", ONE, "--wait")
    entry = f"virtual-server web real-server {PLACED}:80".split()
    alpha.do("set", "--member", "bravo", *entry)
    alpha.do("commit")
    command = [*alpha.node.prefix, "timeout", "60", NORIA, "--socket", alpha.socket,
               "drain", "--host", PLACED, "--wait"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as waiting:
        assert any("0 of 1" in line for line in waiting.stdout)
        bravo.stop()
        assert "no client is left" not in waiting.stdout.read() and waiting.wait() in (1, 3)
    alpha.wait_for_present()
    alpha.do("resume", "--host", PLACED)
    done = alpha.noria("drain", "--host", ONE, "--wait")
    assert done.status == 1 and "bravo does not have this order yet" in done.err
    alpha.do("resume", "--host", ONE)
    alpha.do("resume", "web", ONE)
    bravo.start()
    agree(pair, {})
    wait_until_whole(alpha, bravo)
    alpha.do("delete", *entry)
    alpha.do("commit")


def test_group_order_does_not_wait_long_for_a_member_that_hangs(pair):
    alpha, bravo = pair
    with bravo.hanging():
        assert "bravo" in give(alpha, ONE, "force-down")
    agree(pair, {ONE: "force-down"})
    alpha.do("resume", "web", ONE)
    agree(pair, {})


def test_group_member_that_returns_gets_orders_and_their_ends(pair):
    alpha, bravo = pair
    give(alpha, ONE, "force-down")
    agree(pair, {ONE: "force-down"})
    bravo.kill()
    alpha.wait_for_present()
    give(alpha, ONE, "force-up", "duration", "1")
    assert "bravo" in give(alpha, TWO, "drain")
    agree([alpha], {TWO: "drain"})
    alpha.restart()
    bravo.start()
    agree(pair, {TWO: "drain"})
    bravo.do("resume", "web", TWO)
    agree(pair, {})


def test_group_orders_given_apart_are_merged(pair):
    alpha, bravo = pair
    give(alpha, ONE, "force-up")
    agree(pair, {ONE: "force-up"})
    bravo.cut()
    alpha.wait_for_present()
    bravo.wait_for_present()
    give(bravo, ONE, "force-down")
    give(alpha, ONE, "resume")  # later, but without knowledge of bravo's order
    give(alpha, TWO, "force-down")
    give(bravo, TWO, "force-up")
    bravo.mend()
    agree(pair, {ONE: "force-down", TWO: "force-up"})
    alpha.do("resume", "web")
    agree(pair, {})


def test_group_order_ends_with_its_real_server(pair):
    alpha, bravo = pair
    give(alpha, TWO, "force-down")
    agree(pair, {TWO: "force-down"})
    for line in ("delete", "set"):
        for member in pair:
            member.noria(line, "virtual-server", "web", "real-server", TWO, "80")
            member.noria("commit")
    bravo.restart()
    wait_until_whole(alpha, bravo)
    give(alpha, ONE, "force-up")  # behind the books in the ring's order
    agree(pair, {ONE: "force-up"})
    alpha.do("resume", "web")
    agree(pair, {})


def test_group_order_outlives_changes_of_a_member_value(pair):
    alpha, _ = pair
    give(alpha, ONE, "force-up")
    weight = ["--member", "alpha", "virtual-server", "web", "real-server", ONE, "80", "weight"]
    for words in (["set", *weight, "2"], ["set", *weight, "3"], ["delete", *weight]):
        alpha.do(*words)
        alpha.do("commit")
    agree(pair, {ONE: "force-up"})
    alpha.do("resume", "web")
    agree(pair, {})


def test_group_join_brings_orders_of_both_sides_together(group_factory):
    alpha, bravo = group_factory(2, joined=False, configuration=WEB)
    give(alpha, ONE, "force-down")
    bravo.do("drain", "--host", TWO)
    bravo.join(alpha)
    agree([alpha, bravo], {ONE: "force-down", TWO: "drain"})
    bravo.do("group", "leave")
    alpha.do("resume", "web", ONE)
    assert orders(bravo) == {ONE: "force-down", TWO: "drain"}


def test_group_order_outlives_a_rename_to_a_name_with_a_later_resume(group_factory):
    """The ended orders of a deleted virtual server do not end those of its successor."""
    pair = alpha, bravo = group_factory(2, configuration=WEB)
    alpha.do(*f"set virtual-server new address 192.0.2.101:80 real-server {ONE}:80".split())
    alpha.do("commit")
    alpha.do("drain", "new", ONE, "--timeout", "0")
    give(alpha, ONE, "drain")
    give(alpha, ONE, "resume")
    for words in (("delete", "virtual-server", "web"), ("rename", "new", "web"),
                  ("rename", "web", "new"), ("rename", "new", "web")):
        alpha.do(*words)
        alpha.do("commit")
        agree(pair, {ONE: "drain"})
    give(bravo, ONE, "resume")
    agree(pair, {})


# -- Members in sync have the same orders ----------------------------------------------------------

REAL_ONE = f"virtual-server web real-server {ONE}:80"


def commit(member, *lines):
    for line in lines:
        member.do(*line.split())
        member.do("commit")


def delete_and_add(alpha):
    commit(alpha, f"delete {REAL_ONE}", f"set {REAL_ONE}")


def drain_and_resume_host(alpha):
    alpha.do("drain", "--host", ONE)
    alpha.do("resume", "--host", ONE)


def set_maintenance(alpha):
    commit(alpha, f"set {REAL_ONE} maintenance order drain")


def set_maintenance_and_force_up(alpha):
    set_maintenance(alpha)
    give(alpha, ONE, "force-up")


def drain_host_over_maintenance(alpha):
    commit(alpha, f"set {REAL_ONE} maintenance order force-down")
    give(alpha, ONE, "force-up")
    alpha.do("drain", "--host", ONE)


@pytest.mark.parametrize("first, meanwhile, expected", [
    ("drain", delete_and_add, {}), ("force-up", drain_and_resume_host, {ONE: "force-up"}),
    ("force-down", set_maintenance, {ONE: "force-down"}),
    ("force-down", set_maintenance_and_force_up, {ONE: "force-up"}),
    ("force-up", drain_host_over_maintenance, {ONE: "drain"})],
    ids=["deleted", "host", "maintenance", "later-order", "host-over-maintenance"])
def test_group_member_that_was_off_gets_the_same_orders(group_factory, first, meanwhile, expected):
    pair = alpha, bravo = group_factory(2, configuration=WEB)
    give(bravo, ONE, first)
    agree(pair, {ONE: first})
    bravo.stop()
    alpha.wait_for_present()
    meanwhile(alpha)
    in_sync(alpha, bravo.start())
    agree(pair, expected)
    stays(lambda: orders(alpha) == orders(bravo) == expected, "the orders", 0.5)


def test_group_drain_outlasts_a_conflict_and_ends_alike_on_both(group_factory):
    pair = alpha, bravo = group_factory(2, configuration=WEB)
    give(alpha, ONE, "drain")
    agree(pair, {ONE: "drain"})
    bravo.cut()
    for member in pair:
        member.wait_for_present()
    commit(alpha, f"delete {REAL_ONE}")
    commit(bravo, f"set {REAL_ONE} weight 5")
    bravo.mend()
    wait_for(lambda: "group-conflict" in bravo.alarms(), "the conflict")
    assert orders(bravo) == {ONE: "drain"}, "bravo has not got the deletion"
    alpha.do("group", "resolve", "--take", "bravo", "--yes")
    in_sync(*pair)
    agree(pair, {})


@pytest.mark.parametrize("renamer, merges", [(0, False), (0, True), (1, True)])
def test_group_orders_outlast_a_rename_on_the_other_side(group_factory, renamer, merges):
    pair = group_factory(2, configuration=WEB)
    one, other = pair[renamer], pair[1 - renamer]
    give(one, ONE, "force-up")
    agree(pair, {ONE: "force-up"})
    other.cut()
    for member in pair:
        member.wait_for_present()
    commit(one, "rename virtual-server web shop")
    give(other, ONE, "force-down")
    give(other, TWO, "force-up")
    if merges:
        commit(other, "set null item beside")
    other.mend()
    in_sync(*pair)
    agree(pair, {ONE: "force-down", TWO: "force-up"})
