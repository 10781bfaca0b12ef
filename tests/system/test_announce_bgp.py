"""The recipes of docs/ecmp.md with the real bird2 and frr, on two directors in a group."""

import pathlib
import re
import shutil
import threading
import time

import pytest

from cli import follow_advice
from ecmp import (ADDRESS, ADDRESS_SIX, REALS, Site, carried, count_lost, manual, recipe_of,
                  set_reachable, warnings_of_move)
from kit.nodes import wait_until_whole
from manual import real_server_commands
from netconf import wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("BGP")]

SIX, MOVING = "2001:db8:1::80", "203.0.113.90"


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    with Site(tmp_path_factory.mktemp("site"), 2) as site:
        alpha, bravo = site.directors
        bravo.join(alpha)
        wait_until_whole(alpha, bravo)
        alpha.do("configure", text=site.configuration())
        site.wait_for_hops(alpha, bravo)
        yield site
        for one in site.directors:  # a namespace may linger, and would keep ip_vs loaded
            one.stop()
            one.node.shell("ipvsadm -C")


def test_announce_lets_connections_outlive_a_hand_over(site):
    alpha, bravo = site.directors
    connections = site.connect(40)
    assert 0 < carried(bravo, connections) < 40
    said = []
    waiter = threading.Thread(
        target=lambda: said.append(alpha.noria("group", "hand-over", "bravo")))
    waiter.start()
    site.wait_for_hops(alpha)
    assert count_lost(connections) == 0 and carried(alpha, connections) == 40
    waiter.join()
    assert said[0].status == 0 and "packets of clients for the director main" in said[0].out, said
    refused = alpha.noria("group", "hand-over")
    assert refused.status and "bravo is not ready for the route of web" in refused.err
    assert site.hops() == {"alpha"}
    assert "bravo is in service again" in alpha.do("group", "take-back", "bravo")
    site.wait_for_hops(alpha, bravo)
    assert count_lost(connections) == 0


@pytest.mark.smoke
def test_announce_is_not_silent_while_packets_come(site):
    alpha, bravo = site.directors
    connections, done = site.connect(1), threading.Event()

    def talk():
        while not done.wait(0.2):
            count_lost(connections)
    site.router.ip(f"route add {ADDRESS} via {bravo.address} metric 1")
    talker = threading.Thread(target=talk)
    talker.start()
    waited = bravo.noria("drain", "--director", "--wait", "--timeout", "7")
    done.set()
    talker.join()
    site.router.ip(f"route del {ADDRESS} via {bravo.address} metric 1")
    assert waited.status == 1 and "not silent" in waited.err
    assert "Packets of clients in the last second" in waited.out
    bravo.do("resume", "--director")
    site.wait_for_hops(alpha, bravo)


def test_announce_reaches_the_router_with_ipv6_and_not_by_an_old_configuration(site):
    alpha, bravo = site.directors
    alpha.do("configure", text=f"set virtual-server six address [{SIX}]:80 announce\n"
             "set virtual-server six bind-address interface lo\n"
             "set virtual-server six real-server [2001:db8::101]:80 forwarding-method dr\ncommit\n")
    site.wait_for_hops(alpha, bravo, address=SIX)
    bravo.stop()
    bravo.node.shell("ip -6 route flush table 110")  # as a boot does
    alpha.wait_for_present()
    alpha.do("configure", text="delete virtual-server six\ncommit\n")
    seen = len(bravo.log())
    began = time.monotonic()
    bravo.start()
    wait_for(lambda: "caught up with alpha" in bravo.log()[seen:], "the catch-up")
    gave_up = time.monotonic() - began > 10  # a member waits no longer for its group
    assert gave_up or f"route to {SIX}" not in bravo.log()[seen:]
    site.wait_for_hops(address=SIX)
    wait_until_whole(alpha, bravo)


@pytest.mark.parametrize("placing", ["virtual-address", "version vrrp-v2 excluded-address"],
                         ids=["virtual", "excluded"])
def test_announce_follows_an_address_that_vrrp_hands_over(site, placing):
    alpha, bravo = site.directors
    alpha.do("configure", text=f"set virtual-server moving address {MOVING}:80 announce\n"
             "set virtual-server moving real-server 192.0.2.101:80 forwarding-method dr\n"
             "set vrrp instance moving interface eth0 virtual-router-id 7\n"
             f"set vrrp instance moving {placing} {MOVING}\n"
             "set --member alpha vrrp instance moving priority 150\ncommit\n")
    try:
        site.wait_for_hops(alpha, address=MOVING)
        wait_for(lambda: "backup" in bravo.noria("vrrp").out, "a backup")
        alpha.do("group", "hand-over")
        site.wait_for_hops(bravo, address=MOVING)
        alpha.do("group", "take-back")
    finally:
        alpha.do("configure", text="delete --member alpha vrrp instance moving\n"
                 "delete vrrp instance moving\ndelete virtual-server moving\ncommit\n")


def advised(member, what):
    """What 'noria diagnose' advises in the line on something."""
    out = member.noria("diagnose", "web", COLUMNS="400").out
    found = re.search(rf"^look +{what} .*?(noria .*)$", out, re.M)
    assert found, out
    return found[1]


def wait_for_diagnosis(member, text):
    wait_for(lambda: text in member.noria("diagnose", "web", COLUMNS="400").out, text, pause=1)


def test_announce_brings_large_replies_through_a_smaller_mtu(site):
    alpha, bravo = site.directors
    alpha.do("configure", text=site.configuration_six().replace("icmp true", "icmp false"))
    for address in (ADDRESS, ADDRESS_SIX):
        site.wait_for_hops(alpha, bravo, address=address)
        assert any(site.count_stalled(1, address, 1) for _ in range(40))
    follow_advice(advised(alpha, "schedule-icmp"), alpha)
    assert site.count_stalled(12) == site.count_stalled(12, ADDRESS_SIX) == 0
    alpha.do("configure", text="delete virtual-server web6\ncommit\n")


def test_announce_leads_to_the_sorry_server_only_as_the_last_resort(site):
    alpha, bravo = site.directors
    sorry = "virtual-server web sorry-server 192.0.2.109:80"
    site.reals[0].ip("address add 192.0.2.109/24 dev eth0")
    alpha.do("configure", text=f"set {sorry}\ncommit\n")
    follow_advice(advised(alpha, "sorry server"), alpha)
    set_reachable(bravo, False)
    site.wait_for_hops(alpha)
    set_reachable(alpha, False)
    wait_for(lambda: all("192.0.2.109" in one.node.shell("ipvsadm -Ln") for one in site.directors),
             "the sorry server", pause=1)
    site.wait_for_hops(alpha, bravo)
    assert count_lost(site.connect(10)) == 0
    set_reachable(bravo, True)
    site.wait_for_hops(bravo)
    alpha.do("configure", text=f"delete {sorry}\ncommit\n")
    set_reachable(alpha, True)
    site.wait_for_hops(alpha, bravo)
    wait_for(lambda: all(real in one.node.shell("ipvsadm -Ln") for one in site.directors
                         for real in REALS), "all real servers", pause=1)


def test_announce_is_diagnosed(site):
    alpha, _ = site.directors
    wait_for_diagnosis(alpha, "a neighbour gets the route")
    out = alpha.noria("diagnose", "web", COLUMNS="400").out
    for line in ("announce +is offered in table 110", "routing daemon +bird runs", "scheduler",
                 "sloppy-tcp", "bravo +has the same real servers"):
        assert re.search(f"^ok +{line}", out, re.M), out
    assert re.search(f"^look +own ports +port 830 .* on {ADDRESS}", out, re.M), out
    assert all(line.replace("replace", "add") in out
               for line in real_server_commands(f"{ADDRESS}/32"))
    alpha.do("configure", text="set virtual-server web scheduler rr\n"
             "set director main parameters sloppy-tcp false\n"
             "set --member bravo virtual-server web real-server 192.0.2.101 80 weight 2\ncommit\n")
    assert advised(alpha, "bravo") == "noria --member bravo diagnose web"
    for what in ("scheduler", "sloppy-tcp"):
        follow_advice(advised(alpha, what), alpha)
    assert not re.search("^look +(scheduler|sloppy)", alpha.noria("diagnose", "web").out, re.M)


def start_frr(site, director, of_debian_13):
    folder = pathlib.Path("/run/frr")
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    shutil.chown(folder, "frr", "frr")
    recipe = recipe_of(director, "ip import-table")
    if of_debian_13:
        recipe = recipe.partition("\n")[2].replace(" table ", " table-direct ")
    (folder / "frr.conf").write_text(recipe)
    for program in ("zebra", "bgpd"):
        site.start_daemon(director.name, director.node, f"/usr/lib/frr/{program}", "-P", "0", "-f",
                          folder / "frr.conf")
        wait_for((folder / f"{program}.vty").exists, program)


def test_announce_works_with_frr(site):
    alpha, bravo = site.directors
    site.kill_daemons("bravo")
    site.wait_for_hops(alpha)
    wait_for_diagnosis(bravo, "neither bird nor frr runs")
    of_debian_13 = b"table-direct" in pathlib.Path("/usr/lib/frr/bgpd").read_bytes()
    start_frr(site, bravo, of_debian_13)
    wait_for_diagnosis(bravo, "192.0.2.254 is Established")
    wait_for_diagnosis(bravo, "no neighbour gets the route")
    routing = bravo.read('<directors xmlns="urn:noria:yang:noria-director"/>').find(".//routing")
    assert routing.findtext("router-id") == bravo.address
    assert "bravo is not ready" in alpha.noria("drain", "--director").err
    advice = advised(bravo, "frr")
    assert advice.replace("; ", "\n") + "\n" == manual("noria set virtual-server web bind-address")
    follow_advice(advice, bravo)
    if of_debian_13:
        site.kill_daemons("bravo")
        start_frr(site, bravo, of_debian_13)
    site.wait_for_hops(alpha, bravo)
    wait_for_diagnosis(bravo, "a neighbour gets the route")
    connections = site.connect(20)
    assert carried(bravo, connections) and count_lost(connections) == 0
    assert warnings_of_move(alpha) == warnings_of_move(bravo) == ""
    with site.without_sessions("bgp1", "bgp3"):
        wait_for(lambda: "routing-session-down" in bravo.alarms(), "the alarm", pause=1)
        wait_for(lambda: "No member serves the route" in bravo.noria().out, "the outage", pause=1)
    site.wait_for_hops(alpha, bravo)
    for one in site.directors:
        wait_for_diagnosis(one, "a neighbour gets the route")
    bravo.do("drain", "--director")
    site.wait_for_hops(alpha)
    bravo.do("configure", text="delete virtual-server web bind-address\ncommit\n"
             "resume --director --force\n")
    bravo.node.shell(f"ip route add local {ADDRESS} dev lo")
    site.wait_for_hops(bravo)
