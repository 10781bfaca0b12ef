"""A planned move is done only on evidence, and is undone only if that helps. Real keepalived."""

import contextlib
import os
import re
import signal
import subprocess
import time

import pytest

from daemon import SOURCE
from kit.hosts import program
from kit.nodes import ADDRESS, SERVICE
from kit.pairs import directors, fixture_pair, instance, refusal  # noqa: F401 (a fixture)
from kit.planned_moves import REBOOTED, is_back, leaf, share_proxies, wait_for_leaf
from move_clients import HAND_OVER, MAINTENANCE, TAKE_BACK, by_collection, by_command, by_netconf
from netconf import stays, wait_for

WEB = [f"set virtual-server web address {ADDRESS}:80 real-server 127.0.0.1:80",
       "set virtual-server web health delay-loop 300ms retry 0 check port tcp"]
MINOR = [f"set virtual-server minor address {ADDRESS}:81 real-server 192.0.2.201:81",
         "set virtual-server minor health delay-loop 300ms timeout 1 retry 0 check port tcp"]


@pytest.fixture(name="apart")
def fixture_apart(tmp_path):
    """A pair whose ring also has a link of its own."""
    with directors(tmp_path, links=2) as (alpha, bravo):
        alpha.start_service()
        bravo.start_service()
        alpha.commit(*instance("web", 51, ADDRESS))
        alpha.comes_to_serve()
        bravo.wait_until("ready", alpha)
        yield alpha, bravo


def begin_drain(alpha, bravo):
    share_proxies(alpha, bravo)
    assert "not done yet" in by_netconf(alpha, MAINTENANCE, seconds=1)
    wait_for_leaf(alpha, "move/draining", "true")


def stays_in_maintenance(member, seconds):
    stays(lambda: leaf(member, "duty") == "maintenance", "the maintenance", seconds, 0.5)


def test_a_rolling_patch_stops_at_a_port_that_does_not_forward(apart):
    """A minor virtual server is down for both members, so that neither is ready."""
    alpha, bravo = apart
    alpha.commit(*WEB, *MINOR)
    bravo.wait_until("not-ready")
    assert by_netconf(alpha, MAINTENANCE) is None
    alpha.power_off()
    alpha.cut(0)
    bravo.wait_until("not-ready", alpha.start())
    alpha.do("call", "end-maintenance")
    for _ in range(2):  # before and after alpha has become a second master
        assert "Nothing was moved" in refusal(bravo, "call", "begin-maintenance")
        wait_for(alpha.holds, "a second master", pause=0.2)
    wait_for_leaf(bravo, "service/member[name='alpha']/serves", "true")
    assert "second master" in refusal(bravo, "call", "begin-maintenance")
    assert "second master" in refusal(bravo, "fail-over")
    assert "fail-over of web by root was refused" in bravo.do("log", COLUMNS="400")
    assert "second master" in by_netconf(alpha, TAKE_BACK, seconds=2)
    assert alpha.answerer() == "bravo"
    alpha.mend()
    wait_for_leaf(alpha, "move/state", "done")
    assert by_netconf(bravo, MAINTENANCE) is None and alpha.answerer() == "alpha"


def test_the_report_of_a_master_that_nobody_hears_is_no_proof(pair):
    alpha, bravo = pair
    alpha.switch.ip(f"link set {alpha.port(0)} type bridge_slave mcast_flood off")
    assert "web is not heard from bravo" in by_netconf(alpha, MAINTENANCE)
    wait_for(lambda: is_back(alpha), "the undo", pause=0.3)
    assert "undoes its move" not in bravo.log()  # the election has decided
    assert by_netconf(alpha, HAND_OVER, force=True) is None
    assert leaf(alpha, "move/state") == "done" and "not heard" in leaf(alpha, "move/remaining")


@pytest.mark.parametrize("settings", [
    ["set vrrp instance web version vrrp-v2 advertise-interval 100",
     "set vrrp instance web authentication type header password secret"],
    ["set vrrp instance web unicast-ttl 64", "set vrrp instance web unicast-peer 192.0.2.1",
     "set vrrp instance web unicast-peer 192.0.2.2"],
    ["set vrrp instance web virtual-mac"]], ids=["header", "behind a router", "virtual MAC"])
def test_each_kind_of_advertisement_lets_a_move_succeed(pair, settings):
    alpha, bravo = pair
    alpha.commit(*settings)
    wait_for(lambda: [one.vrrp_state() for one in pair] == ["master", "backup"], "it")
    assert by_netconf(alpha, MAINTENANCE) is None and bravo.holds()
    assert by_netconf(alpha, TAKE_BACK) is None and not bravo.holds()


def test_a_service_that_the_master_starts_gets_its_time(pair):
    """
    The second move finds the result 'down' that the standby has kept from the first. Beside a fault
    that both members share, a start must not make a master yield.
    """
    alpha, bravo = pair
    alpha.commit("set virtual-server web health ha-suspend true", *MINOR,
                 "set vrrp instance web notify-master /usr/bin/true track-readiness true")
    bravo.stop_service()
    for _ in range(2):
        assert "is not ready yet on bravo" in by_netconf(alpha, HAND_OVER, seconds=6)
        assert leaf(alpha, "move/state") == "moving" and bravo.holds()
        bravo.start_service()
        wait_for_leaf(alpha, "move/state", "done")
        bravo.stop_service()
        wait_for(lambda: "quorum-lost" in bravo.alarms(), "the failure", pause=0.3)
        assert by_netconf(alpha, TAKE_BACK, force=True) is None
        alpha.comes_to_serve()
    alpha.stop_service()
    stays(lambda: "gives its addresses away" not in alpha.log(), "the master stays", 7, 0.5)


def test_a_container_that_the_master_starts_gets_its_time(pair):
    alpha, bravo = pair
    for member in pair:
        member.node.ip("link add docker0 up type bridge")
        member.node.ip("address add 172.17.0.1/16 dev docker0")
    alpha.node.ip("address add 172.17.0.2/32 dev lo")
    alpha.commit("set virtual-server web health ha-suspend true timeout 200ms",
                 "delete virtual-server web real-server 127.0.0.1:80",
                 "set virtual-server web real-server 172.17.0.2:80",
                 "set vrrp instance web notify-master /usr/bin/true")
    bravo.wait_until("ready", alpha)
    assert "is not ready yet on bravo" in by_netconf(alpha, HAND_OVER, seconds=6)
    bravo.node.ip("address add 172.17.0.2/32 dev lo")
    wait_for_leaf(alpha, "move/state", "done")


def test_a_fault_that_both_members_share_undoes_nothing(pair):
    alpha, bravo = pair
    alpha.switch.ip("address add 192.0.2.201/24 dev switch0")
    with program(alpha.switch, SERVICE.replace("80", "81")):
        alpha.commit(*MINOR)
        begin_drain(alpha, bravo)
    wait_for(lambda: "minor" in " ".join(
        each.text for each in alpha.status().iterfind("move/remaining")), "the fault", pause=0.3)
    stays_in_maintenance(alpha, 3)
    bravo.stop_service()
    wait_for(lambda: is_back(alpha), "the undo", pause=0.3)


@pytest.mark.parametrize("weight", ["", "weight -20"])
def test_a_script_that_fails_on_both_members_undoes_nothing(pair, tmp_path, weight):
    alpha, bravo = pair
    alpha.commit(f"set vrrp script uplink command '/usr/bin/test ! -e {tmp_path}/down' interval 1",
                 f"set vrrp instance web track-script uplink {weight}")
    alpha.comes_to_serve()
    bravo.wait_until("ready", alpha)
    begin_drain(alpha, bravo)
    (tmp_path / "down").touch()
    bravo.wait_until("not-ready", alpha)
    stays_in_maintenance(alpha, 6)


def test_the_return_of_a_shared_gateway_undoes_nothing(pair, tmp_path):
    alpha, bravo = pair
    alpha.commit(f"set vrrp script uplink command '/usr/bin/test ! -e {tmp_path}/down' interval 1",
                 "set vrrp instance web track-script uplink")
    alpha.comes_to_serve()
    bravo.wait_until("ready", alpha)
    begin_drain(alpha, bravo)
    (tmp_path / "down").touch()
    bravo.wait_until("not-ready", alpha)
    stays_in_maintenance(alpha, 5)
    (tmp_path / "down").unlink()
    bravo.comes_to_serve()
    stays_in_maintenance(alpha, 2)


def test_the_names_of_other_faults_excuse_no_dead_service(pair):
    """A Bloom filter of the two other names would hold the name web."""
    alpha, bravo = pair
    alpha.commit("set virtual-server web health ha-suspend true", *(
        line.replace("minor", name).replace(f"{ADDRESS}:81", f"{ADDRESS}:{port}") for line in MINOR
        for name, port in (("web-old", 81), ("web-stage", 82))))
    wait_for(lambda: all(one.log().count("the quorum of web-") == 2 for one in pair), "the faults")
    bravo.stop_service()
    assert "virtual-server web is down" in by_netconf(alpha, MAINTENANCE)
    alpha.comes_to_serve()


def test_the_next_maintenance_waits_while_a_take_back_leaves_clients_unserved(pair):
    alpha, bravo = pair
    alpha.commit("set virtual-server web health ha-suspend true",
                 "set vrrp instance web notify-master /usr/bin/true")
    assert by_netconf(alpha, MAINTENANCE) is None
    alpha.stop_service()
    alpha.do("call", "end-maintenance")
    wait_for_leaf(bravo, "member[name='alpha']/move/unserved", "starting")
    assert "clients are unserved" in refusal(bravo, "call", "begin-maintenance")
    assert "maintenance by root was refused" in bravo.do("log", COLUMNS="400")
    alpha.start_service()
    wait_for_leaf(alpha, "move/state", "done")
    bravo.stop_service()
    alpha.stop_service()
    wait_for(lambda: "quorum-lost" in alpha.alarms(), "the outage", pause=0.2)
    assert by_netconf(bravo, MAINTENANCE, force=True) is None
    for _ in range(2):  # A second try is no success either.
        assert "clients are unserved" in refusal(bravo, "group", "take-back")
    assert by_netconf(bravo, MAINTENANCE, force=True) is None
    for _ in range(2):
        assert "clients are unserved" in (by_collection(bravo, TAKE_BACK) or "a success")
    for member in pair:
        member.start_service()
    wait_for(lambda: bravo.noria("group", "take-back").status == 0, "the repair", pause=0.5)


def test_the_only_ready_member_stays_while_the_script_of_the_master_fails(pair):
    alpha, bravo = pair
    alpha.commit("set vrrp script load command /usr/bin/true interval 1",
                 "set --member alpha vrrp script load command /usr/bin/false",
                 "set vrrp instance web track-script load weight -20")
    alpha.wait_until("not-ready", bravo)
    assert "alpha is not ready" in by_netconf(bravo, MAINTENANCE)


def test_a_take_back_awaits_no_own_real_server_that_was_down_before(pair):
    alpha, _ = pair
    alpha.commit(f"set virtual-server replica address {ADDRESS}:81 real-server 192.0.2.1:81",
                 "set virtual-server replica real-server 192.0.2.2:81",
                 "set virtual-server replica health delay-loop 300ms retry 0 check port tcp")
    wait_for(lambda: "quorum of replica is lost" in alpha.log(), "the checks")
    alpha.do("call", "begin-maintenance")
    wait_for_leaf(alpha, "move/draining", "true")
    assert by_netconf(alpha, TAKE_BACK, seconds=20) is None


def test_the_fault_of_a_third_member_excuses_nothing(tmp_path):
    with directors(tmp_path, count=3) as (alpha, bravo, charlie):
        alpha.start_service()
        alpha.commit(*WEB, *instance("web", 51, ADDRESS),
                     "set --member bravo virtual-server web health ha-suspend true")
        alpha.comes_to_serve()
        charlie.wait_until("not-ready", alpha)
        assert by_netconf(charlie, MAINTENANCE) is None
        bravo.wait_until("ready", alpha)
        assert "fails on bravo" in by_netconf(alpha, MAINTENANCE)


def test_a_move_goes_back_only_when_the_old_member_would_do_better(pair):
    """The undo does not wait for the many retries of another virtual server."""
    alpha, bravo = pair
    alpha.commit(f"set virtual-server patient address {ADDRESS}:82 real-server 127.0.0.1:80",
                 "set virtual-server patient health delay-loop 1 retry 99 check port tcp")
    begin_drain(alpha, bravo)
    alpha.stop_service()
    bravo.stop_service()
    bravo.wait_until("not-ready", alpha)
    stays_in_maintenance(alpha, 3)
    alpha.start_service()
    wait_for(lambda: is_back(alpha), "the undo", pause=0.3)


@contextlib.contextmanager
def paused(member):
    """As for a snapshot, the member hears nothing meanwhile."""
    ring = member.child("noria-group", "corosync")
    with member.hanging():
        os.kill(ring, signal.SIGSTOP)
        member.cut()
        yield
        member.mend()
        os.kill(ring, signal.SIGCONT)


@contextlib.contextmanager
def unplugged(member):
    member.switch.ip(f"link set {member.port(0)} down")
    yield
    member.switch.ip(f"link set {member.port(0)} up")


@pytest.mark.parametrize("absent", [paused, unplugged])
def test_the_absence_of_the_old_member_is_no_failure_of_the_new_one(pair, absent):
    alpha, bravo = pair
    begin_drain(alpha, bravo)
    with absent(alpha):
        time.sleep(6)  # the length of the fault
    alpha.wait_for_present(bravo)
    stays_in_maintenance(alpha, 5)
    assert alpha.answerer() == "bravo"


def test_a_boot_ends_a_drain_and_the_member_still_takes_back_from_a_dead_peer(pair):
    alpha, bravo = pair
    begin_drain(alpha, bravo)
    alpha.power_off()
    bravo.stop_service()
    bravo.power_off()
    alpha.prefix = [*alpha.prefix, *REBOOTED, str(alpha.folder)]
    wait_for_leaf(alpha.start(), "move/state", "done")
    wait_for(lambda: "quorum-lost" in alpha.alarms() or "No real server" in alpha.noria().out,
             "the drain's effect", pause=0.3)
    assert leaf(alpha, "duty") == "maintenance"
    assert by_command(alpha, TAKE_BACK) is None
    alpha.comes_to_serve()


def test_the_last_member_takes_back_despite_an_earlier_fault(pair):
    alpha, bravo = pair
    assert by_netconf(alpha, MAINTENANCE) is None
    alpha.commit("set vrrp script load command /usr/bin/true interval 1",
                 "set --member alpha vrrp script load command /usr/bin/false",
                 "set vrrp instance web track-script load weight -20")
    wait_for(lambda: "script load" in alpha.noria().out, "the failure", pause=0.3)
    bravo.power_off()
    wait_for(lambda: by_netconf(alpha, TAKE_BACK) is None, "the take-back", pause=1)
    alpha.comes_to_serve()


def test_a_fail_over_needs_no_agent_on_the_standby(pair):
    alpha, bravo = pair
    bravo.stop()
    alpha.wait_for_present()
    assert "Not confirmed: the VRRP instance web" in alpha.do("fail-over")
    assert alpha.answerer() == "bravo"


def test_the_only_ready_member_stays_while_the_master_fails(pair):
    alpha, bravo = pair
    alpha.stop_service()
    assert "alpha is not ready" in by_netconf(bravo, MAINTENANCE)


def test_keepalived_stays_down_once_the_node_shuts_down(pair):
    """The command is that of the shipped unit."""
    alpha, bravo = pair
    unit = (SOURCE / "dist" / "noria-shutdown.service").read_text().replace("\\\n", "")
    stop = re.search(r"^ExecStop=-(.*)", unit, re.M)[1]
    subprocess.run(stop.replace("$$", "$").replace("/run/noria", str(alpha.run)), shell=True,
                   check=False, timeout=30)
    bravo.comes_to_serve()
    wait_for(lambda: "keepalived starts when the node has booted" in alpha.log(), "the wait")
    bravo.keeps_serving()


def test_a_draining_member_that_goes_deaf_deposes_no_master(apart):
    alpha, bravo = apart
    alpha.commit(*WEB)
    begin_drain(alpha, bravo)
    stays_in_maintenance(alpha, 10)  # knet is slow to leave a link that has just come up
    alpha.cut(0)
    stays_in_maintenance(alpha, 8)
    assert alpha.answerer() == "bravo"
