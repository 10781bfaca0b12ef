"""The verdict on the node: the command, the page, the metrics and SNMP show the same one."""

import re
import subprocess
import xml.etree.ElementTree as ElementTree

import pytest

from cli import noria
from daemon import free_port
from health import QUICK, check, health
from netconf import real, server, servers, wait_for
from test_metrics import settings
from test_metrics_page import BEARER, TOKEN, Words, fetch
from test_snmp import NORIA, walk
from test_traffic import fixture_network  # noqa: F401 - a fixture
from vrrp import instance, vrrp

pytestmark = pytest.mark.kernel

HERE, ELSEWHERE, FIRST = "192.0.2.80", "203.0.113.80", "198.51.100.11"
WEB = real(FIRST, 80)
FILTER = '<filter type="subtree"><verdict xmlns="urn:noria:yang:noria-alarms"/></filter>'
STATUSES = ["well", "warning", "critical"]


def sh(line):
    subprocess.run(["sh", "-ec", line], check=True)


class Node:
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
        headline = "web does not serve" if status else "All is well"
        wait_for(lambda: headline in Words(fetch(self.port, **BEARER)[2].decode()).text, "the page")


@pytest.fixture(name="node")
def fixture_node(network, daemon_factory):
    daemon = daemon_factory()
    with daemon.session() as session:
        yield Node(daemon, session)


def test_verdict_counts_what_keeps_clients_away(node):
    sh("ip addr del 192.0.2.80/32 dev lo; sysctl -qw net.ipv4.ip_forward=0")
    node.session.set(servers(server("web", WEB, HERE, 80)))
    node.shows(2, "Something does not serve: web (address-absent)")
    one = noria(node.daemon, "servers", "web")
    assert one.status == 2 and "address absent" in one.out and "unchecked" in one.out
    sh("ip addr add 192.0.2.80/32 dev lo")
    node.shows(2, "Something does not serve: web (forwarding-off)")
    sh("sysctl -qw net.ipv4.ip_forward=1")
    node.shows(0, "All is well")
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
    wait_for(lambda: node.kinds() == ["address-absent"], "the finding")
    sh("ip addr add 2001:db8::80/128 dev lo; sysctl -qw net.ipv6.conf.all.forwarding=0")
    try:
        wait_for(lambda: node.kinds() == ["forwarding-off"], "the address")
        sh("sysctl -qw net.ipv6.conf.all.forwarding=1")
        assert not node.kinds()
    finally:
        sh("ip addr del 2001:db8::80/128 dev lo; sysctl -qw net.ipv6.conf.all.forwarding=0")


def test_verdict_leaves_an_address_to_vrrp_while_that_is_enabled(node):
    node.session.set(servers(server("web", WEB, ELSEWHERE, 80))
                     + vrrp(instance(address=ELSEWHERE, interface="eth9")))
    wait_for(lambda: node.kinds() == ["vrrp-fault"], "the fault of VRRP alone")
    assert [noria(node.daemon, page).status for page in ("status", "vrrp", "servers")] == [1, 1, 0]
    node.session.set(vrrp("<instance><name>web</name><enabled>false</enabled></instance>"))
    wait_for(lambda: node.kinds() == ["address-absent"], "the finding")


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


def test_verdict_warns_of_an_address_on_an_interface_that_is_down(node):
    node.session.set(servers(server("web", WEB, "192.0.2.1", 80)))
    wait_for(lambda: not node.kinds(), "the start")
    for line in ("ip -n client link set eth0 down", "ip link set to-client down"):
        sh(line)
        wait_for(lambda: node.kinds() == ["link-down"], "the finding")
        assert noria(node.daemon).status == 1 and "has no carrier" in noria(node.daemon).out


def test_verdict_is_well_on_a_standby_whose_checks_rest(node):
    checks = health(QUICK + "<ha-suspend>true</ha-suspend><alpha>true</alpha>" + check("tcp"))
    own = "<floating-address>true</floating-address>" + checks
    node.session.set(servers(server("web", own + real(FIRST, 81), ELSEWHERE, 80)))
    wait_for(lambda: not node.kinds(), "the start")
    assert noria(node.daemon).status == 0
    sh(f"ip addr add {ELSEWHERE}/32 dev inside")
    wait_for(lambda: node.kinds() == ["quorum-lost", "real-server-down"], "the alarms")
    sh(f"ip addr del {ELSEWHERE}/32 dev inside")
    wait_for(lambda: not node.kinds(), "their end")
