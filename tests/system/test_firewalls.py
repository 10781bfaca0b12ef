"""
The recipes of docs/firewalls.md, with nftables, ufw and firewalld themselves.

At each stage, 'noria diagnose' has to say what a real client finds.
"""

import os
import pathlib
import subprocess

import pytest

import ecmp
import manual
from cli import follow_advice
from daemon import Daemon
from director import director, directors
from firewall import OF_A_GROUP, OF_A_PAIR, Clients, diagnosis, firewall_line, list_closed, reaches
from kit.hosts import socket_in
from kit.nodes import wait_until_whole
from netconf import servers, stays, wait_for
from nftables import TCP, V4, ip, nft, virtual

pytestmark = [pytest.mark.kernel, pytest.mark.nftables, pytest.mark.needs("firewalls"),
              pytest.mark.skipif(os.environ.get("LAB_KIND") != "qemu", reason="needs tools/lab -q"),
              pytest.mark.engine("nftables")]

ADDRESSES = {"nat": V4.virtual, "direct": V4.direct}
RECIPES = {block.section: block.text for block in manual.blocks("docs/firewalls.md")}
PACKAGES = pathlib.Path(os.environ.get("LAB_CACHE", "/var/cache/noria-lab")) / "firewalls/root.tar"
# What 'firewall-cmd --reload' calls. That waits 25 s, which is too short for a guest without KVM.
RELOAD = ("dbus-send --system --print-reply --reply-timeout=600000 --dest={0} "
          "/org/fedoraproject/FirewallD1 {0}.reload").format("org.fedoraproject.FirewallD1")


def shell(commands):
    subprocess.run(["sh", "-ec", commands], check=True)


class Site:
    """A director with one virtual server of nat, and one of dr or tun."""

    def __init__(self, agent, clients):
        self.agent, self.clients = agent, clients

    def configure(self, conntrack, method="dr", **settings):
        parameters = f"<parameters><conntrack>{str(conntrack).lower()}</conntrack></parameters>"
        direct = f"<forwarding-method>{method}</forwarding-method>"
        with self.agent.session() as session:
            session.set(directors(director("main", content=parameters)) + servers(
                virtual("nat", **settings) + virtual("direct", V4.direct, more=direct)))

    def finds(self, name, beginning):
        found = firewall_line(self.agent, name)
        assert found.startswith(self.clients.fare(ADDRESSES[name])) and found.startswith(beginning)

    def serves_through(self, reload):
        """New clients of all methods are served, and open connections outlive a reload."""
        kept = []
        for method, source_nat in (("dr", False), ("tun", True)):
            self.configure(True, method, nat=source_nat)
            for name, address in ADDRESSES.items():
                self.finds(name, "ok")
                kept.append(self.clients.open(address))
        shell(reload)
        assert [self.clients.all_work(ends) for ends in kept] == [True] * 4
        assert "drops" not in firewall_line(self.agent, "direct")
        assert all(reaches("client", None, V4.client, "198.51.100.1", packet, 30)
                   for packet in OF_A_PAIR.values())
        assert list_closed("client", None, V4.client, "198.51.100.1", OF_A_GROUP, 30) == []


@pytest.fixture(name="site", scope="module")
def fixture_site(tmp_path_factory):
    shell(f"tar -x -C / --keep-directory-symlink -f {PACKAGES}; modprobe ipip")
    clients = Clients()
    ip("link set tunl0 up", "server")
    agent = Daemon(tmp_path_factory.mktemp("agent")).start()
    yield Site(agent, clients)
    agent.stop()


@pytest.fixture(autouse=True)
def without_rules(site):
    site.configure(False)
    nft("flush ruleset")


def test_nftables(site):
    chain = "chain input of table inet filter drops"
    nft("\n".join(line for line in RECIPES["nftables"].splitlines() if "daddr" not in line))
    site.finds("nat", f"FAULT: {chain} new connections")
    nft("add rule inet filter input tcp dport 80 accept")
    site.finds("nat", "FAULT: chain forward of table inet filter drops the replies")
    site.finds("direct", f"look: {chain} the packets that close")
    follow_advice(RECIPES["What has to pass"], site.agent)
    site.finds("direct", f"FAULT: {chain} all but")
    pathlib.Path("/etc/nftables.conf").write_text(RECIPES["nftables"] + "\n", encoding="ascii")
    shell("nft -f /etc/nftables.conf")
    site.serves_through("nft -f /etc/nftables.conf")


def test_checks_by_the_virtual_address_need_conntrack(site):
    def follow(words):
        [advice] = [line["what-to-do"] for line in diagnosis(site.agent, "direct")
                    if words in line["found"]]
        follow_advice(advice.replace("/etc/sysctl.d/director.conf", "/dev/null"), site.agent)

    def wait_until(words):
        wait_for(lambda: any(line["found"].startswith(words)
                             for line in diagnosis(site.agent, "direct")), words, 300, 5)

    site.clients.listener(V4.direct, TCP)
    nft(RECIPES["nftables"])
    follow_advice("noria set virtual-server direct health delay-loop 1s retry 0", site.agent)
    follow("nothing checks whether")
    wait_until("answers for the virtual address")
    follow_advice("noria set director main parameters conntrack false; noria commit", site.agent)
    wait_until("does not answer for the virtual address")
    follow("drops the replies to checks")
    wait_until("answers for the virtual address")
    assert site.clients.fare(V4.direct) == "ok"


@pytest.mark.parametrize("conntrack, method, nat, direct", [
    (False, "dr", "FAULT: chain out", "FAULT: chain out"), (True, "dr", "ok", "FAULT: chain out"),
    (True, "tun", "ok", "ok")])
def test_a_stateful_output_chain(site, conntrack, method, nat, direct):
    site.configure(conntrack, method)
    nft("table ip own { chain out { type filter hook output priority 0; policy drop; "
        "ct state new,established accept; }; }")
    site.finds("nat", nat)
    site.finds("direct", direct)


def test_ufw(site):
    site.configure(True)
    shell(f"ufw allow proto tcp to {V4.direct} port 80; ufw --force enable")
    site.finds("nat", "FAULT: chain INPUT of table ip filter drops new connections")
    site.finds("direct", "FAULT: chain ufw-before-input of table ip filter drops all but")
    shell(RECIPES["ufw"])
    site.serves_through("ufw reload")


def test_firewalld(site):
    site.configure(True)
    shell("mkdir -p /run/dbus; dbus-daemon --system --fork")
    with subprocess.Popen(["firewalld", "--nofork"]) as firewalld:
        try:
            wait_for(lambda: "goto filter_IN_public" in nft("list ruleset"), "firewalld", 600, 15)
            site.finds("nat", "FAULT: chain filter_IN_public of table inet firewalld drops new")
            shell("firewall-cmd --add-port=80/tcp")
            site.finds("direct", "FAULT: chain filter_INPUT of table inet firewalld drops all but")
            shell(RECIPES["firewalld"].replace("firewall-cmd --reload", RELOAD))
            site.serves_through(RELOAD)
        finally:
            firewalld.kill()


def test_a_director_that_drops_all_replies_raises_an_alarm_and_can_be_drained(tmp_path):
    """The chain is as Docker makes one. Health checks do not pass through it, and succeed."""
    def has_alarm():
        for _ in range(8):
            knock = network.enter_context(socket_in(network.client))
            knock.setblocking(False)
            knock.connect_ex((ecmp.ADDRESS, 80))
        return "replies-missing" in bravo.log()

    with ecmp.Site(tmp_path, 2) as network:
        alpha, bravo = network.directors
        bravo.join(alpha)
        wait_until_whole(alpha, bravo)
        for one in network.directors:
            one.node.shell("sysctl -w net.ipv4.ip_forward=1")
        alpha.do("configure", text="set director main reconciliation interval 5s\n"
                 + network.configuration("delay-loop 30 timeout 120").replace(
                     "forwarding-method dr", "source-nat true"))
        network.wait_for_hops(alpha, bravo)
        bravo.node.shell("nft 'table ip own { chain forward { "
                         "type filter hook forward priority 0; policy drop; }; }'")
        wait_for(has_alarm, "bravo's alarm", 180, 2)
        stays(lambda: network.hops() == {"alpha", "bravo"}, "a guess withdraws no route", 10)
        bravo.do("group", "maintenance")
        network.wait_for_hops(alpha)
        assert ecmp.count_lost(network.connect(12)) == 0

        bravo.node.shell("nft delete table ip own")
        wait_for(lambda: "replies-missing" not in bravo.alarms(), "the alarm's end", 180, 2)
        bravo.do("group", "take-back")
        wait_for(lambda: network.hops() == {"alpha", "bravo"}, "bravo's return", 300, 2)
        connections = network.connect(20)
        assert ecmp.count_lost(connections) == 0 and ecmp.carried(bravo, connections)
