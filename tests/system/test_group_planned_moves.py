"""Each situation of a planned move has the same outcome, whichever client orders the move.

No IPVS counts connections here. So the drain of a member's own real server never ends, and keeps
its maintenance moving.
"""

import concurrent.futures
import re
import subprocess

import pytest

from daemon import PERMIT_ADMIN
from faults import steps_traced
from group_sync import edit
from kit.nodes import ADDRESS, GROUP
from kit.pairs import fixture_pair, refusal  # noqa: F401 (a fixture)
from kit.planned_moves import is_back, leaf, share_proxies, wait_for_leaf
from kit.snmp_traps import TRAPS, target
from kit.snmp_users import agent
from move_clients import CLIENTS, HAND_OVER, MAINTENANCE, RESTCONF_PORT, TAKE_BACK, by_netconf
from netconf import AGENT, stays, wait_for
from restconf import HASH, settings


def patch_both(alpha, bravo, move):
    for member, other in ((alpha, bravo), (bravo, alpha)):
        assert move(member, MAINTENANCE) is None
        assert (member.answerer(), leaf(member, "move/state")) == (other.name, "done")
        assert move(member, TAKE_BACK) is None
        assert alpha.answerer() == "alpha"
    assert " alarm " not in alpha.log() + bravo.log()


def both_at_once(alpha, bravo, move):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        errors = list(pool.map(lambda member: move(member, MAINTENANCE), (alpha, bravo)))
    (stayer, error), = [pair for pair in zip((alpha, bravo), errors) if pair[1]]
    assert "Nothing was moved" in error and alpha.answerer() == stayer.name


def taker_fails_during_the_drain(alpha, bravo, move):
    share_proxies(alpha, bravo)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        error = pool.submit(move, alpha, MAINTENANCE)
        wait_for_leaf(alpha, "move/draining", "true")
        bravo.stop_service()
        assert "undone: the VRRP instance web fails on bravo" in error.result()
    assert is_back(alpha)


def taker_dies_during_the_drain(alpha, bravo, move):
    share_proxies(alpha, bravo)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        error = pool.submit(move, alpha, MAINTENANCE)
        wait_for_leaf(alpha, "move/draining", "true")
        bravo.power_off()
        assert "undone: the VRRP instance web is served by no other node" in error.result()
    assert is_back(alpha)


def taker_has_a_hidden_fault(alpha, bravo, move):
    """Without preemption, the undo must make the new master step down."""
    bravo.stop_service()
    alpha.commit("set virtual-server web health ha-suspend true",
                 "set vrrp instance web preempt enabled false")
    bravo.wait_until("ready", alpha)
    assert "fails on bravo: virtual-server web: No real server" in move(alpha, HAND_OVER)
    assert is_back(alpha)


def taker_has_failed_since_its_last_check(alpha, bravo, move):
    alpha.commit("set virtual-server web health delay-loop 1h warmup 0")
    bravo.wait_until("ready", alpha)
    bravo.stop_service()
    assert "bravo is not ready" in move(alpha, MAINTENANCE) and alpha.answerer() == "alpha"


def taker_is_in_conflict(alpha, bravo, move):
    for member, other in ((alpha, bravo), (bravo, alpha)):
        other.stop()
        if not member.process:
            member.start()
        member.wait_for_present()
        member.commit(f"set virtual-server web description {member.name}")
    alpha.start()
    wait_for(lambda: alpha.states()["bravo"] == "conflict", "the conflict", pause=0.3)
    wait_for_leaf(alpha, "service/member[name='alpha']/serves", "true")
    bravo.wait_until("ready", alpha)
    for kind in (MAINTENANCE, HAND_OVER):
        assert "has another configuration" in move(alpha, kind)
    assert move(bravo, MAINTENANCE) is None and alpha.answerer() == "alpha"


def taker_is_dead(alpha, bravo, move):
    bravo.power_off()
    alpha.wait_for_present()
    assert "No other member that is present" in move(alpha, MAINTENANCE)
    for force in (False, True):  # each client would try again for 15 s
        assert "No other member that is present" in by_netconf(alpha, HAND_OVER, force, 1)
    assert alpha.answerer() == "alpha"
    assert move(alpha, MAINTENANCE, force=True) is None and not alpha.holds()


def member_cannot_serve_after_its_take_back(alpha, bravo, move):
    alpha.commit("set virtual-server web health ha-suspend true")
    assert move(alpha, MAINTENANCE) is None
    alpha.stop_service()
    assert "undone: the VRRP instance web fails on alpha" in move(alpha, TAKE_BACK)
    bravo.comes_to_serve()
    assert leaf(alpha, "duty") == "maintenance"


def another_client_has_begun(alpha, bravo, move):
    alpha.do("group", "maintenance")
    assert move(alpha, TAKE_BACK) is None and alpha.answerer() == "alpha"
    assert move(alpha, HAND_OVER) is None
    bravo.do("group", "take-back", "alpha")
    assert alpha.answerer() == "alpha"


def connections_outlast_the_timeout(alpha, bravo, move):
    share_proxies(alpha, bravo)
    assert f"the real server {alpha.address} port 80" in move(alpha, MAINTENANCE, seconds=2)
    assert leaf(alpha, "move/state") == "moving"
    assert move(alpha, MAINTENANCE, force=True, seconds=1) is None
    bravo.stop_service()
    bravo.wait_until("not-ready", alpha)
    stays(lambda: leaf(alpha, "duty") == "maintenance", "the forced maintenance", 1, 0.2)


def only_real_server_is_on_the_member(alpha, bravo, move):
    alpha.commit(f"set virtual-server admin address {ADDRESS}:81 real-server {alpha.address}:80",
                 "set virtual-server admin health delay-loop 300ms retry 0 check port tcp")
    assert "port 80 of admin" in move(alpha, MAINTENANCE, seconds=3)
    assert "admin has no real server on another node" in leaf(alpha, "move/warning")
    assert (leaf(alpha, "move/draining"), bravo.answerer()) == ("true", "bravo")
    assert move(alpha, TAKE_BACK) is None
    alpha.comes_to_serve()


SITUATIONS = [patch_both, both_at_once, taker_fails_during_the_drain, taker_dies_during_the_drain,
              taker_has_a_hidden_fault, taker_has_failed_since_its_last_check, taker_is_in_conflict,
              taker_is_dead, member_cannot_serve_after_its_take_back, another_client_has_begun,
              connections_outlast_the_timeout, only_real_server_is_on_the_member]


@pytest.mark.parametrize("situation, client", [
    pytest.param(situation, client, marks=pytest.mark.sanitized if client == "netconf" else ())
    for situation in SITUATIONS for client in CLIENTS])
def test_planned_moves(pair, situation, client):
    if client == "restconf":
        assert "<ok/>" in edit(pair[0], PERMIT_ADMIN + settings(
            f"<enabled>true</enabled><port>{RESTCONF_PORT}</port>") +
            f'<netconf-server xmlns="{AGENT}"><user><name>admin</name><password>{HASH}</password>'
            "</user></netconf-server>")
    situation(*pair, CLIENTS[client])


@pytest.mark.sanitized
def test_a_move_goes_on_without_its_client_and_through_a_restart(pair):
    alpha, bravo = pair
    share_proxies(alpha, bravo)
    with alpha.session() as session:
        session.request(f'<begin-maintenance xmlns="{GROUP}"><wait>600</wait></begin-maintenance>')
        wait_for_leaf(alpha, "move/draining", "true")
        alpha.restart()
    assert "operation under way" not in alpha.log()
    bravo.restart()
    stays(lambda: leaf(alpha, "move/state") == "moving", "the move", 5, 0.3)
    bravo.stop_service()
    wait_for(lambda: is_back(alpha), "the undo", pause=0.3)
    assert "fails on bravo" in leaf(bravo, "member[name='alpha']/move/reason")
    told = alpha.do("log", "maintenance", COLUMNS="400")
    assert "by root is moving" in told and "by root is undone: the VRRP" in told


def test_a_maintenance_waits_for_an_agent_that_restarts(pair):
    alpha, bravo = pair
    bravo.stop()
    alpha.wait_for_present()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        error = pool.submit(by_netconf, alpha, MAINTENANCE)
        stays(error.running, "the wait", 1, 0.2)
        bravo.start()
        assert error.result() is None


def test_a_maintenance_that_is_done_is_never_undone(pair):
    alpha, bravo = pair
    assert by_netconf(alpha, MAINTENANCE) is None
    alpha.kill()
    bravo.stop_service()
    alpha.start()
    bravo.wait_until("not-ready", alpha)
    assert by_netconf(alpha, MAINTENANCE) is None
    stays(lambda: leaf(alpha, "duty") == "maintenance", "the maintenance", 4, 0.3)


def test_a_take_back_cancels_the_wait_of_another_user(pair):
    alpha, bravo = pair
    share_proxies(alpha, bravo)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        error = pool.submit(by_netconf, alpha, MAINTENANCE)
        wait_for_leaf(alpha, "move/draining", "true")
        bravo.do("group", "take-back", "alpha")
        assert "undone: root has ordered a take-back" in error.result()


def test_a_fail_over_is_a_planned_move(pair):
    alpha, bravo = pair
    fail_over = "call vrrp instance web fail-over until-resume".split()
    with concurrent.futures.ThreadPoolExecutor() as pool:
        assert sorted(pool.map(lambda member: member.noria(*fail_over).status, pair)) == [0, 1]
    for member in pair:
        member.do(*"call vrrp instance web resume wait 30".split())
    alpha.comes_to_serve()

    bravo.stop_service()
    alpha.commit("set virtual-server web health ha-suspend true")
    bravo.wait_until("ready", alpha)
    alpha.do(*fail_over)
    wait_for(lambda: is_back(alpha), "the undo", pause=0.3)
    bravo.power_off()
    bravo.cut()
    alpha.node.ip("neigh flush all")  # as after a minute
    wait_for(lambda: alpha.noria(*fail_over, "dry-run", "true").status, "the refusal", pause=0.5)
    assert "No other member that is present" in refusal(alpha, *fail_over)


def test_the_end_of_a_maintenance_leaves_a_separate_fail_over(pair):
    alpha, _ = pair
    alpha.do("fail-over", "--reason", "new cable")
    assert by_netconf(alpha, MAINTENANCE) is None and by_netconf(alpha, TAKE_BACK) is None
    assert alpha.vrrp_state() == "fault" and "new cable" in alpha.noria("status").out


def test_each_step_of_a_move_is_a_trap(pair):
    """So is the end of a fault that a trap has told before the maintenance."""
    alpha, _ = pair
    with subprocess.Popen([*alpha.node.prefix, "snmptrapd", "-f", "-Lf", alpha.folder / "traps",
                           "-On", "-C", "-m", "", "--disableAuthorization=yes",
                           f"--persistentDir={alpha.folder}/snmp", "127.0.0.1:162"]) as receiver:
        def read(number):
            lines = re.findall(rf"OID: {TRAPS}.{number}\t.*", (alpha.folder / "traps").read_text())
            return [re.findall(r'STRING: "(.*?)"', line)[:3] for line in lines]
        try:
            wait_for((alpha.folder / "traps").exists, "snmptrapd")
            assert "<ok/>" in edit(alpha, agent(target(162)))
            alpha.stop_service()
            wait_for(lambda: read(6), "noriaRealServerDown")
            assert by_netconf(alpha, MAINTENANCE) is None
            alpha.start_service()
            wait_for(lambda: read(5), "noriaRealServerUp")
            assert by_netconf(alpha, TAKE_BACK) is None
            wait_for(lambda: len(read(15)) == 4, "the traps")
        finally:
            receiver.terminate()
    assert read(15) == [[kind, state, "root"] for kind in (MAINTENANCE, TAKE_BACK)
                        for state in ("moving", "done")]
    assert [trap[1] for trap in read(13)] == [MAINTENANCE, "none"]


def test_an_instance_that_each_member_disables_for_itself_has_no_master(pair):
    for member in pair:
        member.commit(f"set --member {member.name} vrrp instance web enabled false")
    wait_for(lambda: all("group-no-master" in member.alarms() for member in pair), "it", pause=1)
    pair[0].commit("set vrrp instance web enabled false")
    wait_for(lambda: not pair[0].alarms(), "the alarm's end", pause=0.3)


def test_a_take_back_is_not_done_while_the_members_proxy_is_dead(pair):
    alpha, bravo = pair
    share_proxies(alpha, bravo)
    assert by_netconf(bravo, MAINTENANCE, force=True, seconds=1) is None
    bravo.stop_service()
    assert "all real servers on this member are down" in by_netconf(bravo, TAKE_BACK, seconds=3)
    with concurrent.futures.ThreadPoolExecutor() as pool:
        waiting = pool.submit(by_netconf, alpha, MAINTENANCE)
        stays(waiting.running, "the wait for bravo's proxy", 2, 0.5)
        assert by_netconf(alpha, TAKE_BACK) is None
        assert "would have no real server" in waiting.result(8)
    bravo.start_service()
    wait_for_leaf(bravo, "move/state", "done")


def test_the_death_of_the_successor_starts_the_outage_clock(pair):
    alpha, bravo = pair
    alpha.do("fail-over", "web")
    assert "holds none of" in alpha.do("resume", "web")
    bravo.power_off()
    wait_for(lambda: "service-unserved" in alpha.noria("status").out, "the clock", 19, pause=0.5)


def test_a_move_can_be_read_after_its_reply_although_the_disk_is_slow(pair):
    """'noria resume' reads the move's warnings right after the reply."""
    alpha, _ = pair
    alpha.do("fail-over")
    with steps_traced(alpha, ("delay_enter=3s", "fsync,fdatasync", 1), ["move.new"]):
        alpha.do("resume")
        assert leaf(alpha, "move/kind") == "take-back"
        wait_for_leaf(alpha, "move/state", "done")
    assert "DELAYED" in (alpha.folder / "steps").read_text()
