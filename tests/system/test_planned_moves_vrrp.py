"""Planned moves while one member is cut off, or knows less than the other. Real keepalived."""

import pytest

from kit.clients import Client
from kit.nodes import ADDRESS, SECOND
from kit.pairs import (directors, fixture_gateways, fixture_pair, instance,  # noqa: F401 (fixtures)
                       refusal, set_forwarding)
from kit.planned_moves import leaf, wait_for_leaf
from kit.proxies import commit_example, start_proxy, wait_for_master
from move_clients import MAINTENANCE, by_netconf
from netconf import stays, wait_for
from vrrp import keepalived_version


@pytest.fixture(name="proxies")
def fixture_proxies(tmp_path):
    """Two proxies that share the load. Their ring also has a link of its own."""
    with directors(tmp_path, null=False, links=2) as (alpha, bravo):
        start_proxy(alpha)
        start_proxy(bravo)
        commit_example(alpha, bravo, "ipv4")
        wait_for_master(alpha, bravo)
        yield alpha, bravo


def test_a_fail_over_does_not_go_to_a_standby_that_has_missed_an_address(pair):
    """While the standby's agent is stopped, only its advertisements tell what it lacks."""
    alpha, bravo = pair
    bravo.stop()
    alpha.wait_for_present()
    alpha.commit(f"set vrrp instance web virtual-address {SECOND}/24")
    if keepalived_version() >= (2, 3, 3):  # Its backup accepts another list of addresses.
        assert "lacks some of its addresses" in refusal(alpha, "fail-over")
        alpha.comes_to_serve(SECOND)
    else:
        wait_for(lambda: "vrrp-split-brain" in alpha.alarms(), "the second master", pause=0.3)
        assert "has a second master" in refusal(alpha, "fail-over")
    assert alpha.answerer(SECOND) == "alpha"


def test_a_master_that_lacks_an_address_is_no_proof(pair):
    """The standby stays a backup, so nothing refuses the move."""
    alpha, bravo = pair
    alpha.commit("set vrrp instance web skip-address-check true")
    bravo.wait_until("ready", alpha)
    bravo.stop()
    alpha.wait_for_present()
    alpha.commit(f"set vrrp instance web virtual-address {SECOND}/24")
    assert "lacks some of its addresses" in refusal(alpha, "fail-over")
    assert leaf(alpha, "move/state") == "undone"
    alpha.comes_to_serve(SECOND)


@pytest.mark.kernel
def test_a_move_warns_of_a_real_server_that_only_its_successor_finds_down(proxies):
    alpha, bravo = proxies
    warning = f"real server {alpha.address} port 80 of web. bravo finds it down"

    def dry_run():
        return " ".join(alpha.noria("call", "begin-maintenance", "dry-run", "true").out.split())

    alpha.commit("set virtual-server web real-server 192.0.2.200:80")  # down for both members
    bravo.node.ip(f"rule add to {alpha.address} ipproto tcp dport 80 unreachable")
    wait_for(lambda: warning in dry_run(), "the warning", seconds=20, pause=1)
    assert "192.0.2.200" not in dry_run()
    by_netconf(alpha, MAINTENANCE, seconds=1)
    assert warning in leaf(alpha, "move/warning")


def cut_the_standby_off(_alpha, bravo):
    bravo.cut(0)


def separate_the_members(alpha, bravo):
    """Both links work, and the clients follow the later master."""
    alpha.switch.ip(*(f"link set {one.port(0)} type bridge_slave isolated on"
                      for one in (alpha, bravo)))


@pytest.mark.kernel
@pytest.mark.parametrize("fault", [cut_the_standby_off, separate_the_members])
def test_the_gateway_stays_with_the_master_that_has_the_clients(gateways, fault):
    alpha, bravo = gateways
    set_forwarding(alpha, 1)
    set_forwarding(bravo, 1)
    alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server 198.51.100.21:80",
                 *instance("web", 51, ADDRESS),
                 "set vrrp instance web virtual-address 198.51.100.100/24 interface eth1")
    wait_for_master(alpha, bravo)
    # keepalived repeats its announcement after five seconds, which would draw the clients back.
    stays(lambda: alpha.answerer() == "real", "the service", 6, 0.5)
    fault(alpha, bravo)
    wait_for(bravo.holds, "a second master", pause=0.2)
    wait_for(lambda: alpha.answerer() == "real", "the service", seconds=20, pause=0.2)
    stays(lambda: alpha.answerer() == "real", "the service", 10, 0.2)
    assert ("this node has the clients" in alpha.log()) == (fault is cut_the_standby_off)


@pytest.mark.kernel
def test_the_old_member_serves_again_if_the_new_master_is_cut_off_in_a_drain(proxies):
    alpha, bravo = proxies
    with Client(alpha.switch, ADDRESS) as client:
        assert "alpha" in client.open()
        client.leave("bravo")
        assert "not done yet" in by_netconf(alpha, MAINTENANCE, seconds=1)
        wait_for_leaf(alpha, "move/draining", "true")
        # knet is slow to leave a link that has just come up.
        stays(lambda: leaf(alpha, "duty") == "maintenance", "the maintenance", 10, 0.5)
        bravo.cut(0)
        wait_for(lambda: leaf(alpha, "move/state") == "undone", "the undo", seconds=25, pause=0.3)
        assert "not heard from bravo" in leaf(alpha, "move/reason")
        assert set(client.open()) == {"alpha"}


@pytest.mark.kernel
def test_the_new_master_stays_if_the_old_member_is_cut_off_with_a_neighbour(proxies):
    alpha, bravo = proxies
    with Client(alpha.switch, ADDRESS) as client:
        assert "alpha" in client.open()
        client.leave("bravo")
        assert "not done yet" in by_netconf(alpha, MAINTENANCE, seconds=1)
        wait_for_leaf(alpha, "move/draining", "true")
        stays(lambda: leaf(alpha, "duty") == "maintenance", "the maintenance", 10, 0.5)
        seen = len(bravo.log())
        alpha.switch.ip(f"link set {alpha.port(0)} nomaster")  # the port itself answers ARP
        wait_for(lambda: leaf(alpha, "move/state") == "undone", "the undo", seconds=25, pause=0.3)
        stays(bravo.holds, "bravo's address", 3, 0.3)
        assert "from master to" not in bravo.log()[seen:]
    with Client(alpha.switch, ADDRESS) as client:
        assert set(client.open()) == {"bravo"}
