"""
'noria diagnose' says of a firewall what a real client finds.

The machine's own nftables filter in a network namespace. A listener there stands in for IPVS.
"""

import os
import select
import subprocess

import pytest

import manual
from cli import noria
from daemon import Daemon
from firewall import OF_A_PAIR, firewall_line, reaches
from kit.hosts import entered
from netconf import real, server, servers
from nftables import TCP, has_nftables, ip, nft, open_socket, reset

DIRECTOR, CLIENT = f"director-{os.getpid()}", f"client-{os.getpid()}"
ENDS = {"four": ("192.0.2.9", "192.0.2.80"), "six": ("2001:db8::9", "2001:db8::80")}
STATEFUL = "ct state established,related accept; ct state invalid drop"
[RECIPE] = [block.text for block in manual.blocks("docs/firewalls.md")
            if block.section == "nftables"]


@pytest.fixture(name="agent", scope="module")
def fixture_agent(tmp_path_factory):
    if not has_nftables():
        pytest.skip("this kernel has no nftables")
    agent = Daemon(tmp_path_factory.mktemp("agent"), null="all", prefix=["unshare", "-n"]).start()
    with agent.session() as session:
        session.set(servers(
            "".join(server(name, real(own, 0), own, 80) for name, (_, own) in ENDS.items())
            + server("marked", real("192.0.2.11", 0), mark=7)
            + "".join(server(method, f"<forwarding-method>{method}</forwarding-method>"
                             + real("192.0.2.11", 0), "192.0.2.80", port)
                      for port, method in enumerate(("nat", "dr", "tun"), 81))))
    ip(f"netns add {DIRECTOR}\nnetns add {CLIENT}\n"
       f"link add eth0 netns {DIRECTOR} type veth peer name eth0 netns {CLIENT}")
    for namespace, four, six in zip((CLIENT, DIRECTOR), *ENDS.values()):
        ip(f"link set lo up\nlink set eth0 up\naddress add {four}/24 dev eth0\n"
           f"address add {six}/64 dev eth0 nodad", namespace)
    yield agent
    ip(f"netns delete {DIRECTOR}\nnetns delete {CLIENT}")
    agent.stop()


def table(rules, hook="input", more=""):
    return (f"flush ruleset\ntable inet own {{ {more}\n"
            f"chain base {{ type filter hook {hook} priority 0; policy drop; "
            f"meta l4proto ipv6-icmp accept; {rules}; }}; }}")


def diagnose(agent, name):
    with entered(DIRECTOR):
        return firewall_line(agent, name)


def agrees(agent, name, result):
    """With 'look', the rules admit other clients than ours."""
    source, address = ENDS[name]
    assert diagnose(agent, name).startswith(result)
    with open_socket(DIRECTOR, address, TCP, 80) as listener:
        listener.listen()
        client = open_socket(CLIENT, source, TCP)
        client.connect_ex((address, 80))
        served = bool(select.select([listener], [], [], 30 if result == "ok" else 0.1)[0])
        reset(client)
    assert served == (result == "ok")


@pytest.mark.parametrize("rules, more, four, six", [
    (f"{STATEFUL}; iif lo accept; tcp dport 22 accept; udp dport 80 accept", "",
     "FAULT: chain base of table inet own drops new connections to 192.0.2.80 port 80, by its "
     "policy", "FAULT"),
    (f"{STATEFUL}; tcp dport {{ 22, 80 }} tcp flags syn counter accept", "", "ok", "ok"),
    ("tcp dport { 1-79, 81-90 } accept; ct status dnat accept", "", "FAULT", "FAULT"),
    ("ip daddr 192.0.2.64/27 tcp dport { 22, 70-90 } accept", "", "ok", "FAULT"),
    ("ip6 daddr . tcp dport { 2001:db8::80 . 80, ::1 . 22 } accept", "", "FAULT", "ok"),
    ("tcp dport != 70-90 accept; tcp dport > 80 accept; tcp dport != { 80, 81 } accept", "",
     "FAULT", "FAULT"),
    ("ip saddr 10.0.0.0/8 accept", "", "look", "FAULT"),
    ('ip saddr 10.0.0.0/8 drop; limit rate over 999/second drop; iifname "eth*" accept', "",
     "ok", "ok"),
    ("iifname vmap { lo : accept, eth0 : jump zone }; accept",
     "chain zone { meta nfproto ipv6 return; reject; }", "FAULT: chain zone", "ok"),
    ("meta nfproto ipv4 goto zone; fib daddr type local accept", "chain zone { counter; }",
     "FAULT: chain base", "ok"),
    ("tcp dport vmap { 22 : drop, * : accept }", "", "ok", "ok"),
    ("ct state untracked meta mark 5 accept", "chain raw { type filter hook prerouting priority "
     "raw; ip protocol tcp notrack; meta mark set 5; }", "ok", "FAULT"),
], ids=["closed", "open", "gap", "ranges", "pairs", "inverted", "some", "blocked", "map", "goto",
        "catch-all", "notrack"])
def test_rules_of_nft(agent, rules, more, four, six):
    nft(table(rules, more=more), DIRECTOR)
    agrees(agent, "four", four)
    agrees(agent, "six", six)


def iptables(name, lines):
    nft("flush ruleset", DIRECTOR)
    with entered(DIRECTOR):
        subprocess.run(["iptables-nft-restore"], input=f"*{name}\n{lines}\nCOMMIT\n", text=True,
                       check=True)


@pytest.mark.parametrize("rule, result", [
    ("-p tcp --dport 80 -m comment --comment web", "ok"), ("-p tcp ! --syn", "FAULT"),
    ("-m conntrack --ctstate NEW,ESTABLISHED", "ok"), ("-m conntrack ! --ctstate NEW", "FAULT"),
    ("-p tcp -m multiport --dports 22,70:90", "ok"),
    ("-p tcp -m multiport --dports 70,90", "FAULT"),
    ("-m addrtype --dst-type LOCAL", "ok"), ("-m addrtype --dst-type MULTICAST", "FAULT")])
def test_rules_of_iptables(agent, rule, result):
    iptables("filter", f"-A INPUT {rule} -j ACCEPT\n-A INPUT -j REJECT")
    agrees(agent, "four", result)


@pytest.mark.parametrize("hook, rules, name, words", [
    ("forward", STATEFUL, "nat", "parameters conntrack true"),
    ("input", f"{STATEFUL}; tcp flags syn accept", "dr", "all but a client's first packet"),
    ("output", "meta l4proto tcp accept", "tun", "the requests that go on to 192.0.2.11,"),
    ("output", "ip daddr 192.0.2.11 accept", "dr", "the requests that go on to 192.0.2.80 port")])
def test_each_method_has_its_way(agent, hook, rules, name, words):
    """test_firewalls.py compares these ways with IPVS."""
    nft(table(rules, hook), DIRECTOR)
    assert words in diagnose(agent, name)


def test_notrack_for_another_address_leaves_no_doubt_about_replies(agent):
    nft(table("ct state != untracked accept", "forward", "chain raw { type filter hook prerouting "
              "priority raw; ip daddr 192.0.2.90 notrack; }"), DIRECTOR)
    assert diagnose(agent, "nat").startswith("ok")


def test_a_mark_needs_its_rule(agent):
    for mark, missing in ((7, False), (8, True)):
        nft(table(f"ip daddr 192.0.2.80 meta mark set {mark}; accept", "prerouting"), DIRECTOR)
        assert ("FAULT: no rule sets the firewall mark 7" in diagnose(agent, "marked")) == missing
        iptables("mangle", f"-A PREROUTING -p tcp --dport 80 -j MARK --set-mark {mark}")
        assert ("FAULT" in diagnose(agent, "marked")) == missing
    nft("flush ruleset", DIRECTOR)
    assert "FAULT" in diagnose(agent, "marked") and not diagnose(agent, "four")


@pytest.mark.parametrize("rules, dropped", [
    (f"tcp dport 82 accept; {STATEFUL}; meta l4proto icmp accept", True),
    (f"tcp dport 82 accept; icmp type destination-unreachable accept; {STATEFUL}", False)])
def test_icmp_errors_have_to_reach_ipvs(agent, rules, dropped):
    nft(table(rules), DIRECTOR)
    found = diagnose(agent, "dr")
    assert found.startswith("ok") and ("drops ICMP errors to 192.0.2.80" in found) == dropped


@pytest.fixture(name="paired")
def fixture_paired(agent):
    """An instance of VRRP, whose keepalived runs in a network without that interface."""
    done = noria(agent, "configure", text=(
        "set vrrp instance web interface eth0 vrid 51 virtual-address 192.0.2.80\n"
        "set director main sync-daemon backup interface eth0\ncommit\n"))
    assert done.status == 0, done.err
    yield agent
    noria(agent, "configure", text="delete vrrp\ndelete directors\ncommit\n")
    agent.kill_keepalived()


@pytest.mark.parametrize("rules, passed", [
    (table(STATEFUL), False),
    (table("fib daddr type local accept; meta pkttype host accept"), False),
    (table("meta pkttype multicast accept"), True),
    (table("ip saddr 192.0.2.9 meta l4proto { vrrp, udp } accept"), True),
    (f"flush ruleset\n{RECIPE}\n", True)], ids=["closed", "unicast", "multicast", "peer", "recipe"])
def test_a_pair_has_to_hear_each_other(paired, rules, passed):
    nft(rules, DIRECTOR)
    found = diagnose(paired, "four")
    for words, packet in OF_A_PAIR.items():
        assert (words not in found) == passed
        assert reaches(CLIENT, DIRECTOR, *ENDS["four"], packet, 30 if passed else 0.1) == passed
