"""The verdict on the node: the command, the page, the metrics and SNMP show the same one."""

import json
import re
import socket
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from cli import noria
from daemon import free_port
from director import director, directors
from health import QUICK, check, health
from kit.connections import connect
from kit.hosts import entered
from kit.metrics import settings
from kit.snmp import NORIA, walk
from netconf import real, server, servers, wait_for
from status_page import BEARER, TOKEN, Words, fetch
from verdict import wait_until_well
from vrrp import instance, vrrp
from webs import fixture_webs  # noqa: F401 - a fixture

pytestmark = pytest.mark.kernel

HERE, ELSEWHERE, FIRST = "192.0.2.80", "203.0.113.80", "198.51.100.11"
SECOND = "198.51.100.12"
WEB = real(FIRST, 80)
FILTER = '<filter type="subtree"><verdict xmlns="urn:noria:yang:noria-alarms"/></filter>'
STATUSES = ["well", "warning", "critical"]


def sh(line):
    subprocess.run(["sh", "-ec", line], check=True)


def is_served(seconds, address=HERE):
    """Whether the client gets a connection in some time."""
    with entered("client"), socket.socket() as client:
        client.settimeout(seconds)
        return client.connect_ex((address, 80)) == 0


class SeenAgent:
    """An agent, as all of its clients see it."""

    def __init__(self, daemon, session):
        self.daemon, self.session, self.port = daemon, session, free_port()
        session.set(settings(self.port, f"<token>{TOKEN}</token>"))

    def read(self, path):
        data = self.session.data("get", FILTER)
        steps = "/".join(f"{{*}}{step}" for step in ["verdict", *path.split("/")])
        return [node.text for node in ElementTree.fromstring(f"<x>{data}</x>").iterfind(steps)]

    def kinds(self):
        return self.read("reason/kind")

    def metric(self):
        text = fetch(self.port, "/metrics", **BEARER)[2].decode()
        return int(re.search(r"^noria_verdict_status (\d)", text, re.M)[1])

    def shows(self, status, summary):
        wait_for(lambda: self.read("summary") == [summary], summary)
        assert self.read("status") == [STATUSES[status]]
        found = noria(self.daemon)
        assert found.status == status and found.lines[0].startswith(summary)
        assert noria(self.daemon, "servers").status == status
        wait_for(lambda: self.metric() == status, "the metric", pause=0.5)
        wait_for(lambda: walk(self.daemon.snmp_port, f"{NORIA}.1").get("12.0") == summary, "SNMP")
        assert walk(self.daemon.snmp_port, f"{NORIA}.1")["11.0"] == str(status)
        headline = "web does not serve" if status else summary
        wait_for(lambda: headline in Words(fetch(self.port, **BEARER)[2].decode()).text, "the page")


@pytest.fixture(name="node")
def fixture_node(webs, daemon_factory):
    daemon = daemon_factory()
    with daemon.session() as session:
        yield SeenAgent(daemon, session)


def test_verdict_counts_what_keeps_clients_away(node, webs):
    webs[0].start()  # diagnose connects to it
    sh("ip addr del 192.0.2.80/32 dev lo; sysctl -qw net.ipv4.ip_forward=0")
    node.session.set(servers(server("web", WEB, HERE, 80)))
    node.shows(2, "Something does not serve: web (address-absent)")
    assert "noria rollback" in walk(node.daemon.snmp_port, f"{NORIA}.1")["15.0"]
    one = noria(node.daemon, "servers", "web")
    assert one.status == 2 and "address absent" in one.out and "unchecked" in one.out
    sh("ip addr add 192.0.2.80/32 dev lo")
    node.shows(2, "Something does not serve: web (forwarding-off)")
    sh("sysctl -qw net.ipv4.ip_forward=1")
    node.shows(0, "All is well as far as is known: 1 real server is unchecked")
    assert noria(node.daemon, "diagnose").status == 0
    assert noria(node.daemon, "drain", "web", FIRST).status == 0
    node.shows(2, "Something does not serve: web (no-real-server)")


@pytest.mark.parametrize("own, address, kinds", [
    ("<bind-address><interface>eth9</interface></bind-address>", ELSEWHERE, ["address-absent"]),
    ("<floating-address>true</floating-address>", ELSEWHERE, []),
    ("<enabled>false</enabled>", ELSEWHERE, []),
    ("", "127.0.0.80", []),
], ids=["no interface", "floating", "disabled", "local route"])
def test_verdict_on_an_address(node, own, address, kinds):
    node.session.set(servers(server("web", own + WEB, address, 80)))
    wait_for(lambda: "backend-down" not in node.kinds(), "the start")
    assert node.kinds()[:1] == kinds


def test_verdict_on_ipv6(node):
    node.session.set(servers(server("web", real("2001:db8::11", 80), "2001:db8::80", 80)))
    sh("sysctl -qw net.ipv6.conf.all.forwarding=0")
    wait_for(lambda: sorted(node.kinds()) == ["address-absent", "forwarding-off"], "both findings")
    sh("ip addr add 2001:db8::80/128 dev lo")
    try:
        wait_for(lambda: node.kinds() == ["forwarding-off"], "the address")
        sh("sysctl -qw net.ipv6.conf.all.forwarding=1")
        assert node.kinds() == ["no-route"]
        sh("ip route add 2001:db8::/64 dev inside")
        assert not node.kinds()
        sh("sysctl -qw net.ipv6.conf.all.forwarding=0 net.ipv6.conf.inside.forwarding=1")
        assert node.kinds() == ["forwarding-off"]
    finally:
        sh("ip addr del 2001:db8::80/128 dev lo; sysctl -qw net.ipv6.conf.all.forwarding=0")


def test_verdict_leaves_an_address_to_vrrp_while_that_is_enabled(node):
    node.session.set(servers(server("web", WEB, ELSEWHERE, 80))
                     + vrrp(instance(address=ELSEWHERE, interface="eth9")))
    wait_for(lambda: node.kinds() == ["vrrp-fault"], "the fault of VRRP alone")
    assert [noria(node.daemon, page).status for page in ("status", "vrrp", "servers")] == [1, 1, 0]
    node.session.set(vrrp("<instance><name>web</name><enabled>false</enabled></instance>"))
    wait_for(lambda: node.kinds() == ["address-absent"], "the finding")


def test_verdict_counts_an_address_whose_packets_vrrp_drops(node, webs):
    """The lab's kernel has no nftables for IPv4, so the loss itself cannot be seen there."""
    def configure(mode):
        node.session.set(vrrp(instance(address=ELSEWHERE, interface="to-client",
                                       more=f"<accept-mode>{mode}</accept-mode>")))

    webs[0].start()
    node.session.set(servers(server("web", WEB, ELSEWHERE, 80)))
    configure("false")
    wait_for(lambda: (node.kinds(), node.read("status")) == (["not-accepted"], ["critical"]),
             "the address", pause=0.2)
    assert "accept-mode true" in noria(node.daemon, "diagnose").out
    configure("true")
    assert is_served(30, ELSEWHERE) and not node.kinds()
    node.session.set(vrrp("<instance><name>web</name><enabled>false</enabled></instance>"))
    wait_for(lambda: node.kinds() == ["address-absent"], "the end of VRRP", pause=0.2)


def test_verdict_sees_what_ipvsadm_has_removed(node):
    node.session.set(servers(server("web", WEB, HERE, 80)))
    sh(f"ipvsadm -D -t {HERE}:80")
    assert node.kinds()[0] == "absent"


def test_verdict_finds_one_virtual_server_among_many(node):
    node.session.set(servers("".join(server(f"more{i}", WEB, HERE, 1000 + i) for i in range(300))
                             + server("web", real(FIRST, 80, "<weight>0</weight>"), HERE, 80)))
    node.shows(2, "Something does not serve: web (no-real-server)")
    sh("sysctl -qw net.ipv4.ip_forward=0")
    assert node.read("number-of-reasons") == ["301"]
    assert len(node.kinds()) == 200 and "and 286 more reasons" in noria(node.daemon).out


def test_verdict_counts_an_address_on_an_interface_that_is_down(node, webs):
    webs[0].start()  # diagnose connects to it
    node.session.set(servers(server("web", WEB, "192.0.2.1", 80)))
    wait_for(lambda: not node.kinds(), "the start")
    for line in ("ip -n client link set eth0 down", "ip link set to-client down"):
        sh(line)
        wait_for(lambda: node.kinds() == ["link-down"], "the finding")
        assert noria(node.daemon).status == 2 and "has no carrier" in noria(node.daemon).out
    assert "link down" in noria(node.daemon, "servers").out
    assert noria(node.daemon, "diagnose").status == 2
    sh("ip link set to-client arp off")  # as a dummy interface, which need not be up
    assert (node.kinds(), node.read("status")) == (["link-down"], ["warning"])


def test_verdict_goes_by_the_forwarding_of_the_real_servers_interface(node, webs):
    webs[0].start()
    node.session.set(servers(server("web", WEB, HERE, 80)))
    sh("sysctl -qw net.ipv4.conf.inside.forwarding=0")
    wait_for(lambda: node.kinds() == ["forwarding-off"], "the finding")
    assert "sysctl -w net.ipv4.conf.inside.forwarding=1" in node.read("reason/text")[0]
    assert not is_served(0.3)
    lines = json.loads(noria(node.daemon, "diagnose", "--json").out)
    sh(*(line["what-to-do"] for line in lines if line["result"] == "FAULT"))
    assert not node.kinds() and is_served(30)
    sh("sysctl -qw net.ipv4.ip_forward=0 net.ipv4.conf.inside.forwarding=1")
    assert not node.kinds() and is_served(30)
    assert "FAULT" not in noria(node.daemon, "diagnose").out


@pytest.mark.parametrize("others", [0, 100], ids=["few", "many"])
def test_verdict_finds_a_real_server_without_a_route(node, others):
    """Of many addresses, one for each route or rule is looked up."""
    crowd = "".join(real(f"198.51.100.{100 + i}", 80) for i in range(others))
    node.session.set(servers(server("crowd", crowd + real("198.51.100.99", 80), HERE, 81)
                             + server("web", WEB + real(SECOND, 80), HERE, 80)))
    wait_for(lambda: not node.kinds(), "the start")
    for status, fault in [("warning", f"route %s blackhole {FIRST}"),
                          ("warning", f"route %s prohibit {SECOND}"),
                          ("critical", "route %s unreachable 198.51.100.8/29"),
                          ("critical", "rule %s to 198.51.100.9/29 prohibit")]:
        sh(f"ip {fault % 'add'}")
        try:
            assert (node.kinds(), node.read("status")) == (["no-route"], [status]), fault
            found = noria(node.daemon, "servers", "web")
            assert found.status == STATUSES.index(status) and "no route to" in found.out
        finally:
            sh(f"ip {fault % 'del'}")
    sh("ip route del 198.51.100.0/24")
    assert node.kinds() == ["no-route"] * 2
    assert "add the route" in noria(node.daemon, "diagnose", "web").out


def test_verdict_on_the_link_to_real_servers(node):
    node.session.set(servers(server("web", WEB, HERE, 80)))
    sh(f"ip route add {FIRST} via 192.0.2.2")
    wait_for(lambda: not node.kinds(), "the start")
    node.session.set(servers(server("web", "<forwarding-method>dr</forwarding-method>")))
    assert (node.kinds(), node.read("status")) == (["not-on-link"], ["warning"])
    sh("ip -n client link set eth0 down")
    wait_for(lambda: node.kinds() == ["no-route"], "the loss of the carrier")
    assert "through to-client" in node.read("reason/text")[0]


@pytest.mark.parametrize("own, limit, others", [
    ("", "<upper-threshold>2</upper-threshold>", 0),
    ("", "<upper-threshold>2</upper-threshold>", 250),
    ("<scheduler>ovf</scheduler>", "", 0)], ids=["threshold", "among many", "ovf"])
def test_verdict_counts_real_servers_that_are_full(node, webs, own, limit, others):
    for web in webs:
        web.start()
    node.session.set(servers(
        "".join(server(f"more{i}", real(FIRST, 80, limit), HERE, 1000 + i) for i in range(others))
        + server("web", own + real(FIRST, 80, limit) + real(SECOND, 80, limit), HERE, 80)))
    wait_for(lambda: not node.kinds(), "the start")
    with connect(5) as clients:
        assert clients.stdout.readline() == "1\n"
        wait_for(lambda: node.kinds() == ["full"], "the finding")
        found = noria(node.daemon, "servers", "web")
        assert found.status == 2 and "at their limit" in found.out
        node.session.set(servers(server("web", real("198.51.100.13", 80))))
        wait_for(lambda: not node.kinds(), "a real server with room")


def test_verdict_follows_replies_that_stop_coming(node, webs):
    def is_told():
        is_served(0.2)
        return node.kinds() == ["replies-missing", "no-replies"] and (
            "have stopped coming" in noria(node.daemon, "diagnose").out)

    webs[0].start()
    node.session.set(directors(director(
        "main", content="<reconciliation><interval>1</interval></reconciliation>"))
        + servers(server("web", WEB, HERE, 80)))
    assert is_served(30)
    sh("ip -n web1 route del default")
    wait_for(is_told, "the alarm")
    assert node.read("reason/state") == ["no replies"] * 2
    wait_for(lambda: not node.kinds(), "its end, as no client comes", pause=0.5)


@pytest.mark.packet_filter
def test_verdict_finds_a_firewall_that_lets_only_first_packets_of_dr_pass(node, webs):
    def is_told():
        is_served(0.2)
        return node.kinds() == ["handshakes-missing", "no-replies"]

    webs[0].start()
    node.session.set(directors(director(
        "main", content="<reconciliation><interval>1</interval></reconciliation>"))
        + servers(server("web", "<forwarding-method>dr</forwarding-method>" + WEB, HERE, 80)))
    rule = f"INPUT -d {HERE} -p tcp ! --syn -j DROP"
    sh(f"iptables-legacy -A {rule}")
    try:
        wait_for(is_told, "the alarm")
        assert node.read("status") == ["warning"], "forged SYNs look the same"
    finally:
        sh(f"iptables-legacy -D {rule}")


def test_verdict_counts_a_real_server_whose_alarm_was_purged(node, webs):
    webs[0].start()
    node.session.set(servers(server(
        "web", health(QUICK + check("tcp")) + WEB + real(SECOND, 81), HERE, 80)))
    wait_for(lambda: node.read("reason/is-alarm") == ["true"], "the alarm")
    assert noria(node.daemon, "call", "alarms", "alarm-list", "purge-alarms",
                 "alarm-clearance-status", "any").status == 0
    assert (node.kinds(), node.read("reason/is-alarm")) == (["real-server-down"], ["false"])
    assert noria(node.daemon).status == 1
    node.session.set(servers(server("web", real(SECOND, 81, "<enabled>false</enabled>"))))
    node.shows(0, "All is well")


def test_verdict_is_well_on_a_standby_whose_checks_rest(node):
    checks = health(QUICK + "<ha-suspend>true</ha-suspend><alpha>true</alpha>" + check("tcp"))
    own = "<floating-address>true</floating-address>" + checks
    node.session.set(servers(server("web", own + real(FIRST, 81), ELSEWHERE, 80)))
    wait_until_well(node.session)
    assert noria(node.daemon).status == 0
    sh(f"ip addr add {ELSEWHERE}/32 dev inside")
    wait_for(lambda: node.kinds() == ["quorum-lost", "real-server-down"], "the alarms")
    sh(f"ip addr del {ELSEWHERE}/32 dev inside")
    wait_for(lambda: not node.kinds(), "their end")
