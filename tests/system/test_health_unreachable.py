"""A real server that this node's own kernel keeps packets from is taken out, whatever says so.

Clients' packets go the same way. Each fault gives checks another errno, and others by UDP and ICMP
than by TCP.
"""

import shutil
import subprocess

import pytest

from deploy import expect
from health import check, health, status
from kit.daemons import fixture_ipvs_daemon  # noqa: F401 (a fixture)
from netconf import real, server, servers, wait_for

pytestmark = pytest.mark.kernel

# Each has a virtual server of its own.
KINDS = {
    "tcp": "<tcp/>",
    "dialogue": "<tcp><step><number>1</number><expect>.</expect></step></tcp>",
    "http": "<http><url><path>/</path></url></http>",
    "https": "<https><url><path>/</path></url></https>",
    "ping": "<ping/>",
    "udp": "<udp/>",
    "dns": "<dns><type>A</type><name>www.example</name></dns>",
    "dns-tcp": "<dns><transport>tcp</transport></dns>",
    "sip": "<sip/>",
    "sip-tcp": "<sip><transport>tcp</transport></sip>",
    "radius": "<radius><secret>s</secret></radius>",
    "bfd": "<bfd/>",
    "smtp": "<smtp/>",
    "nntp": "<nntp/>",
    "ldap": "<ldap/>",
    "mysql": "<mysql><username>a</username></mysql>",
    "postgresql": "<postgresql><username>a</username></postgresql>",
}

DATAGRAMS = ["ping", "udp", "dns", "sip", "radius"]

SERVERS = {"4": "198.51.100.11", "6": "2001:db8:51::11"}

SETUP = """
ip netns add far
ip link add near type veth peer name eth0 netns far
ip addr add 198.51.100.1/24 dev near; ip addr add 2001:db8:51::1/64 dev near nodad
ip link set near up; ip -n far link set lo up; ip -n far link set eth0 up
ip -n far addr add 198.51.100.11/24 dev eth0
ip -n far addr add 2001:db8:51::11/64 dev eth0 nodad
"""

# {name: (how it comes and goes, with {} for the server's address and ip6 or ip; what datagram
# checks say of it)}
FAULTS = {
    "prohibit": ("ip -{v} route add prohibit {a}", "ip -{v} route del prohibit {a}", "prohibits"),
    "rule": ("ip -{v} rule add to {a} prohibit", "ip -{v} rule del to {a} prohibit", "prohibits"),
    "blackhole": ("ip -{v} route add blackhole {a}", "ip -{v} route del blackhole {a}",
                  "blackhole"),
    "unreachable": ("ip -{v} route add unreachable {a}", "ip -{v} route del unreachable {a}",
                    "No route to host"),
    "off": ("ip -n far link set eth0 down; ip neigh flush all", "true", ""),
}
FILTERS = {
    "filter": ("{i}tables-legacy -A OUTPUT -d {a} -j DROP", "{i}tables-legacy -F OUTPUT",
               "packet filter"),
    "reject": ("{i}tables-legacy -A OUTPUT -d {a} -j REJECT", "{i}tables-legacy -F OUTPUT",
               "packet filter"),
}
if shutil.which("iptables-legacy"):
    FAULTS.update(FILTERS)


def shell(text):
    subprocess.run(["sh", "-ec", text], check=True)


@pytest.fixture(name="far")
def fixture_far():
    shell(SETUP)
    yield
    shell("ip link del near; ip netns del far")


def checks(session):
    """{kind: (state of its real server, what its check says)}"""
    found = {}
    for kind in KINDS:
        one = next(one for key, one in status(session, kind).items() if key)
        found[kind] = (one.get("state"), one["checks"].get("it", {}).get("last-error", ""))
    return found


@pytest.mark.parametrize("fault, version", [
    pytest.param(fault, version, marks=[pytest.mark.packet_filter] if fault in FILTERS else [])
    for number, fault in enumerate(FAULTS) for version in SERVERS
    if fault in ("prohibit", "off") or number % 2 == (version == "6")])
def test_who_cannot_be_reached_is_down(far, session, fault, version):
    comes, goes, words = (text.format(v=version, a=SERVERS[version], i="ip6" if version == "6"
                                      else "ip") for text in FAULTS[fault])
    times = ("<delay-loop>1</delay-loop><retry>0</retry><warmup>0</warmup><timeout>4</timeout>")
    virtual = "192.0.2.80" if version == "4" else "2001:db8::80"
    shell(comes)
    try:
        session.set(servers("".join(
            server(kind, health(times + check("it", content)) + real(SERVERS[version], 80),
                   virtual, 80 + number) for number, (kind, content) in enumerate(KINDS.items()))))
        wait_for(lambda: all(state == "down" for state, _ in checks(session).values()),
                 f"all to be down, and not {checks(session)}")
        said = checks(session)
        assert all(text for _, text in said.values()), said
        if fault not in FILTERS:
            expect(session, "health/status/reason",
                   {f"{kind} {SERVERS[version]}": "unreached" for kind in KINDS})
        assert all(words in said[kind][1] for kind in DATAGRAMS), said
    finally:
        shell(goes)
