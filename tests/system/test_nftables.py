"""
Extra ports, source NAT, allowed clients, limits and DSCP marks, with real packets.

Without KVM the guest is slow, so all tests share one agent and start few programs.
"""

import os
import random
import re
import signal
import socket
import struct
import subprocess
import time

import pytest

from cli import advice_of, follow_advice, noria
from daemon import Daemon
from director import DIRECTORS, director, directors, run
from kit.hosts import entered
from netconf import SERVERS, RpcError, item, items, real, server, servers, wait_for
from nftables import (SCTP, TCP, UDP, V4, V6, Network, alarms, ip, nft, open_socket, reset,
                      settings, state, sysctl, virtual)

pytestmark = [pytest.mark.kernel, pytest.mark.nftables,
              pytest.mark.skipif(os.environ.get("LAB_KIND") == "uml", reason="needs tools/lab -q"),
              pytest.mark.engine("nftables")]

CONNTRACK = "ipv4/vs/conntrack"
BOTH = pytest.mark.parametrize("family", [V4, V6], ids=["ipv4", "ipv6"])
EVERYTHING = {"nat": True, "clients": [V4.stranded], "rate": 100, "most": 50, "requests": "ef",
              "replies": "af41"}
DIRECT = "<forwarding-method>dr</forwarding-method>"
PERSISTENT = "<persistence/>"


@pytest.fixture(name="network", scope="module")
def fixture_network():
    network = Network()
    yield network
    network.close()


@pytest.fixture(name="agent", scope="module")
def fixture_agent(tmp_path_factory, network):
    # The agent gives the kernel 20 s for its rules. A starved qemu needs longer for their modules.
    run("modprobe", "-a", "nft_ct", "nft_limit", "nft_connlimit", "nft_masq", "nft_nat",
        "nft_chain_nat")
    agent = Daemon(tmp_path_factory.mktemp("agent"), null=True).start()
    yield agent
    agent.stop()


@pytest.fixture(name="session")
def fixture_session(agent):
    """Each test ends without virtual servers, and none has drift that it does not expect."""
    agent.log_file.write_text("")
    with agent.session() as session:
        yield session
    with agent.session() as session:
        session.rpc("<discard-changes/>")
        session.set(f'<virtual-servers xmlns="{SERVERS}" nc:operation="remove"/>'
                    f'<directors xmlns="{DIRECTORS}" nc:operation="remove"/>')
    sysctl(CONNTRACK, 0)
    assert "drift on" not in agent.log() and not (agent.run / "nftables").exists()


@pytest.fixture(name="kept")
def fixture_kept():
    """Both ends of the connections that a test keeps open."""
    kept = []
    yield kept
    for connection in kept:
        reset(connection)


def tables(namespace=None):
    return sorted(line.split()[2] for line in nft("list tables", namespace).splitlines())


def expect_drift(agent, text):
    wait_for(lambda: text in agent.log(), f"the log to say: {text}")
    agent.log_file.write_text("")


def counts(session, name, **wanted):
    """Wait for counters; readers share a reading for two seconds, unless a commit comes."""
    wanted = {leaf.replace("_", "-"): value for leaf, value in wanted.items()}
    session.set(directors(director("main", content="<statistics-maximum-age>0"
                                                   "</statistics-maximum-age>")))
    found = state(session, name)
    assert {leaf: found.get(leaf) for leaf in wanted} == wanted


def diagnose(agent, network, real_port=80):
    """It connects to the real server, which must not take that for the next client."""
    listener = network.listener(V4.real, TCP, real_port)
    found = noria(agent, "diagnose", "web")
    listener.accept()[0].close()
    return found


def test_nothing_is_loaded_or_made_without_settings(agent, session, network):
    session.set(servers(virtual("web", more="<source-nat>false</source-nat>")))
    assert network.connect(V4.client, V4.virtual) == V4.client
    assert state(session, "web") == {} and not (agent.run / "nftables").exists()
    with open(f"/proc/{agent.process.pid}/maps", encoding="utf-8") as maps:
        assert "libnftnl" not in maps.read()


@BOTH
@pytest.mark.parametrize("protocol", [TCP, UDP, SCTP], ids=["tcp", "udp", "sctp"])
def test_source_nat_brings_replies_back(session, network, family, protocol):
    session.set(servers(virtual("web", family.virtual, 8080, protocol, nat=True)
                        + virtual("plain", family.virtual, 8081, protocol)))
    assert network.connect(family.stranded, family.virtual, 8080, protocol) == family.director
    assert network.connect(family.stranded, family.virtual, 8081, protocol) is None
    assert network.connect(family.client, family.virtual, 8081, protocol) == family.client
    counts(session, "web", oper_status="active", translated_connections=1, denied_packets=None)


def test_a_new_name_keeps_the_rules_and_their_connections(agent, session, network, kept):
    session.set(servers(virtual("web", nat=True, clients=[V4.stranded], most=50)))
    assert network.connect(V4.stranded, V4.virtual, keep=kept) == V4.director
    assert noria(agent, "configure", text="rename web shop\ncommit\n").status == 0
    assert network.all_work(kept) and network.connect(V4.client, V4.virtual) is None
    assert network.connect(V4.stranded, V4.virtual) == V4.director
    counts(session, "shop", oper_status="active", translated_connections=1)


@BOTH
def test_only_allowed_clients_are_served(session, network, family):
    session.set(servers(virtual("web", family.virtual, clients=[family.routed])
                        + virtual("mail", family.virtual, 25, clients=[family.other])
                        + virtual("open", family.virtual, 26, requests=0)))
    served = {(client, port) for client in (family.client, family.other) for port in (80, 25, 26)
              if network.connect(client, family.virtual, port)}
    assert served == {(family.client, 80), (family.other, 25), (family.client, 26),
                      (family.other, 26)}
    counts(session, "web", denied_packets=1)
    assert sysctl(CONNTRACK) == 0, "these need no conntrack"
    session.set(servers(server("web", settings(clients=["::/0", "0.0.0.0/0"]))))
    assert network.connect(family.other, family.virtual) == family.other


@pytest.mark.parametrize("family, address, protocol, more", [
    (V4, V4.virtual, TCP, ""), (V6, V6.virtual, TCP, ""), (V4, V4.direct, TCP, DIRECT),
    (V4, V4.virtual, UDP, ""), (V4, V4.virtual, SCTP, "")],
    ids=["tcp", "ipv6", "dr", "udp", "sctp"])
def test_new_connections_are_limited_for_each_client(session, network, family, address, protocol,
                                                     more):
    def attempts(count, client=family.client):
        return sum(bool(network.connect(client, address, 80, protocol)) for _ in range(count))

    session.set(servers(virtual("web", address, 80, protocol, more, rate=1, burst=4)
                        + virtual("twin", family.second, 80, protocol, rate=1, burst=4)))
    began, tried, served = time.monotonic(), 0, 0
    while tried - served < 3:
        tried, served = tried + 1, served + attempts(1)
    assert 4 <= served <= 4 + time.monotonic() - began
    counts(session, "web", over_rate_packets=3)
    assert attempts(4, family.other) == 4
    assert network.connect(family.client, family.second, 80, protocol), "each counts for itself"
    session.set(servers(server("web", settings(rate=1, burst=8))))
    assert attempts(8) == 8


def test_datagrams_of_one_flow_are_one_connection(session, network):
    session.set(servers(virtual("dns", protocol=UDP, rate=1, burst=1)))
    assert network.ask(V4.client, V4.virtual, count=5)[0] == V4.client


@BOTH
def test_open_connections_are_limited_for_each_client(session, network, family):
    session.set(servers(virtual("web", family.virtual, most=3, nat=True, rate=1000)))
    kept = []
    assert [bool(network.connect(family.client, family.virtual, keep=kept)) for _ in range(5)] == [
        True] * 3 + [False] * 2
    assert network.connect(family.other, family.virtual)
    counts(session, "web", over_limit_packets=2, over_rate_packets=0)
    for connection in kept:
        reset(connection)
    wait_for(lambda: network.connect(family.client, family.virtual), "closed ones not to count")


@BOTH
def test_packets_get_their_dscp(session, network, family):
    session.set(servers(virtual("voice", family.virtual, 80, UDP, requests="ef", replies="af41")
                        + virtual("bulk", family.virtual, 81, UDP, replies=8, nat=True)
                        + virtual("plain", family.virtual, 82, UDP)))
    assert [network.ask(family.client, family.virtual, port)[1:] for port in (80, 81, 82)] == [
        (46, 34), (0, 8), (0, 0)]
    counts(session, "voice", marked_requests=1, marked_replies=1)


def test_a_group_has_one_limit_for_all_its_addresses(session, network):
    members = (f"<member><name>a</name><address>{V4.virtual}</address><last-address>{V4.second}"
               "</last-address><port>80</port></member>")
    session.set(servers(server("group", members + settings(nat=True, most=2) + real(V4.real, 80))))
    kept = []
    assert [network.connect(V4.stranded, address, keep=kept)
            for address in (V4.virtual, V4.second, V4.second)] == [V4.director] * 2 + [None]
    for connection in kept:
        reset(connection)


def test_packets_get_the_settings_of_the_virtual_server_that_ipvs_takes(session, network):
    """A mark comes before a port, and a port before port 0."""
    def seen(port):
        return [network.connect(client, V4.virtual, port, real_port=port)
                for client in (V4.client, V4.other)]

    nft("table inet own { chain marks { type filter hook prerouting priority mangle; "
        "tcp dport 83 meta mark set 7; }; }")
    strict = {"nat": True, "clients": [V4.client]}
    translated, plain = [V4.director, None], [V4.client, V4.other]
    session.set(servers(server("marked", real(V4.real, 0), mark=7)
                        + virtual("port", port=82, real_port=82)))
    session.set(servers(virtual("all", port=0, more=PERSISTENT, real_port=0, **strict)))
    assert [seen(port) for port in (81, 82, 83)] == [translated, plain, plain]
    session.set(servers(server("port", "<enabled>false</enabled>")
                        + server("marked", settings(nat=True, clients=[V4.other], rate=100))))
    assert [seen(port) for port in (82, 83)] == [translated, [None, V4.director]]
    session.set(servers(server("all", operation="delete") + server("marked", operation="delete")))
    assert re.findall("table .*", nft("list ruleset")) == ["table inet own {"]
    nft("delete table inet own")


def test_health_checks_by_the_virtual_address_pass(session, network):
    """With port 0, also the replies to a check are for the virtual server."""
    def check(port):
        return ('<health xmlns="urn:noria:yang:noria-health"><check><name>path</name><tcp/><via>'
                f"virtual-address</via><connect-port>{port}</connect-port></check></health>")

    def passed():
        found = session.data("get", f'<filter><virtual-servers xmlns="{SERVERS}"/></filter>')
        return len(re.findall(r"<runs>[1-9]\d*</runs><failures>0<", found)) == 3

    strict = {"clients": [V4.other], "rate": 1, "burst": 1}
    for port in (90, 91, 93):
        network.listener(V4.direct, TCP, port)
    session.set(servers(
        virtual("web", V4.direct, 90, more=DIRECT + check(90), real_port=90, **strict)
        + virtual("list", V4.direct, 92, more=DIRECT + check(93), real_port=0, ports=[93], **strict)
        + virtual("all", V4.direct, 0, more=DIRECT + PERSISTENT + check(91), real_port=0,
                  **strict)))
    wait_for(passed, "all checks to pass")
    for name in ("web", "list", "all"):
        counts(session, name, denied_packets=0, over_rate_packets=0)


@pytest.mark.parametrize("config, words", [
    (virtual("web", more=DIRECT, nat=True), "source-nat .* forwarding-method dr"),
    (virtual("web", more=real("192.0.2.12", 80, DIRECT), most=5),
     "open-connections .* real-server 192.0.2.12 80 has the forwarding-method dr"),
    (virtual("web", more="<forwarding-method>tun</forwarding-method>", replies="ef"),
     "dscp replies .* forwarding-method tun"),
    (server("web", settings(replies="ef"), mark=7), "firewall-mark, which replies do not have"),
    (virtual("web", protocol=UDP, more="<one-packet>true</one-packet>", nat=True), "one-packet"),
    (virtual("web", clients=["2001:db8::/32"]), "no IPv4 network"),
    (virtual("web", burst=5), "burst needs a rate"),
    (virtual("web", ports=[443]), "192.0.2.11 has the port 80: give that server the port 0"),
    (virtual("web", ports=["9-5"], real_port=0), "write 5-9"),
    (virtual("web", port=0, more=PERSISTENT, ports=[5], real_port=0), "adds nothing to port 0"),
    (virtual("web", ports=[443], real_port=0, replies="ef"), "cannot work with extra-port"),
    (virtual("web", source=V4.sources[0]), "needs source-nat true"),
    (virtual("web", nat=True, source=V6.sources[0]), "address family"),
    (virtual("web", nat=True, source="224.0.0.1"), "cannot get replies"),
    (virtual("web", nat=True, source=V4.sources[1], last_source=V4.sources[0]), "not end a range"),
], ids=["nat", "open", "tunnel", "mark", "one-packet", "family", "burst", "real-port", "ports",
        "port-0", "replies", "source", "source-family", "multicast", "sources"])
def test_what_cannot_work_is_refused(agent, session, config, words):
    with pytest.raises(RpcError, match=words):
        session.set(servers(config))
    assert not (agent.run / "nftables").exists()


def test_conntrack_stays_on_while_rules_need_it(agent, session):
    def main(content):
        return directors(director("main", content=content, operation="replace"))

    session.set(servers(virtual("web", nat=True))
                + main("<parameters><conntrack>true</conntrack></parameters>"))
    session.set(main("<reconciliation><interval>1</interval></reconciliation>"))
    assert sysctl(CONNTRACK) == 1
    sysctl(CONNTRACK, 0)
    expect_drift(agent, "in IPVS: the sysctl net.ipv4.vs.conntrack was turned off (repaired)")
    assert sysctl(CONNTRACK) == 1
    with pytest.raises(RpcError, match="source-nat .* 'web' needs conntrack"):
        session.set(main("<parameters><conntrack>false</conntrack></parameters>"))


def test_a_stateful_firewall_passes_replies_also_after_the_last_setting(session, network):
    session.set(servers(virtual("web", nat=True)))
    nft("table inet own { chain forward { type filter hook forward priority 0; policy drop; "
        "ct state established accept; }; }")
    try:
        session.set(servers(virtual("web")))
        assert network.connect(V4.client, V4.virtual) == V4.client
        session.set(directors(director("main", content="<parameters><conntrack>false</conntrack>"
                                                       "</parameters>")))
        assert network.connect(V4.client, V4.virtual) is None
    finally:
        nft("delete table inet own")


def test_diagnose_advises_source_nat_only_where_it_is_not_set(agent, session, network):
    def found_after_a_try(client, wanted):
        """The counters come late, and a client's kernel may send its first packet again."""
        assert network.connect(client, V4.virtual, 84, real_port=84) is None
        found = " ".join(diagnose(agent, network, 84).out.split())
        return re.search(wanted, found) and found

    session.set(servers(virtual("web", port=84, real_port=84)))
    found = wait_for(lambda: found_after_a_try(V4.stranded, "set source-nat true"), "the advice")
    assert "director main parameters conntrack true" in found
    session.set(servers(server("web", settings(nat=True, clients=[V4.stranded], rate=20))))
    dropped = rf"only these clients are allowed: {V4.stranded}/32; [1-9]\d* packets? dropped"
    found = wait_for(lambda: found_after_a_try(V4.client, dropped), "a dropped packet")
    assert "source-nat true" not in found and "FAULT" not in found
    assert "connection-rate is 20 for each client; 0 packets dropped" in found


def test_a_commit_that_fails_or_is_cancelled_leaves_no_rules(session, network):
    def unchanged():
        return [network.connect(client, V4.virtual) for client in (V4.client, V4.other)] == [
            V4.client, None]

    session.set(servers(virtual("web", clients=[V4.client])))
    other = virtual("web", clients=[V4.other], nat=True)
    unplaced = virtual("wrong", "ff02::1",
                       more="<bind-address><interface>lo</interface></bind-address>")
    for failing, words in ((servers(other) + items(item("a", "<apply>fail</apply>")), "null"),
                           (servers(other + unplaced), "ff02::1")):
        with pytest.raises(RpcError, match=f"operation-failed .*{words}"):
            session.set(failing)
        session.rpc("<discard-changes/>")
        assert unchanged() and sysctl(CONNTRACK) == 0
    assert tables() == ["noria"]
    session.edit(servers(other))
    session.rpc("<commit><confirmed/></commit>")
    assert network.connect(V4.other, V4.virtual) == V4.director
    session.rpc("<cancel-commit/>")
    assert unchanged()


def test_rules_follow_orders(session, network):
    def order(kind):
        session.rpc(f'<order-virtual-servers xmlns="{SERVERS}"><kind>{kind}</kind><name>'
                    "web</name></order-virtual-servers>")

    session.set(servers(virtual("web", more="<enabled>false</enabled>", nat=True)))
    assert state(session, "web") == {}
    order("serve")
    assert network.connect(V4.stranded, V4.virtual) == V4.director
    order("release")
    assert state(session, "web") == {}


@pytest.mark.parametrize("commands, words", [
    ("flush ruleset", "the table inet noria is missing"),
    ("flush set inet noria clients_v4_32", "an element of the set clients_v4_32 is missing"),
    ("insert rule inet noria requests drop", "a rule of the chain requests was changed"),
    ("add chain inet noria requests { policy drop; }", "the chain requests was changed"),
    ("add table inet noria { flags dormant; }", "the table inet noria was changed"),
], ids=["flush", "element", "rule", "policy", "dormant"])
def test_what_others_change_is_repaired(agent, session, network, commands, words):
    session.set(servers(virtual("web", **EVERYTHING)))
    nft(commands)
    expect_drift(agent, f"in nftables: {words} (repaired)")
    assert network.connect(V4.stranded, V4.virtual) == V4.director
    assert network.connect(V4.client, V4.virtual) is None


def test_drift_is_only_reported_if_the_director_says_so(agent, session, network):
    def mode(name):
        return directors(director("main", content=f"<reconciliation><mode>{name}</mode>"
                                                  "</reconciliation>"))

    session.set(servers(virtual("web", nat=True)) + mode("report"))
    nft("flush chain inet noria translation")
    assert "Nothing was repaired" in wait_for(lambda: alarms(session, "drift"), "the alarm")[0]
    assert state(session, "web")["oper-status"] == "differs"
    assert "rules missing" in noria(agent, "servers").out
    found = diagnose(agent, network)
    assert found.status == 2 and re.search("FAULT +nftables", found.out)
    advice = advice_of(alarms(session, "rules-missing")[0], "noria")
    assert advice in " ".join(found.out.split())
    follow_advice(advice, agent)
    expect_drift(agent, "(repaired)")
    wait_for(lambda: not alarms(session, "drift") + alarms(session, "rules-missing"),
             "the alarms to end")
    assert network.connect(V4.stranded, V4.virtual) == V4.director


def test_rules_that_cannot_be_written_are_an_alarm(agent, session, network):
    """A table with the flag owner belongs to its maker, as long as that runs."""
    session.set(servers(virtual("web", nat=True)))
    with subprocess.Popen(["nft", "-i"], stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as owner:
        owner.stdin.write(b"delete table inet noria; add table inet noria { flags owner; }\n")
        owner.stdin.flush()
        text, = wait_for(lambda: alarms(session, "rules-missing"), "the alarm")
        assert "another program may own the table" in text
        assert state(session, "web")["oper-status"] == "missing"
        assert session.data("get", '<filter><verdict xmlns="urn:noria:yang:noria-alarms"/>'
                                   "</filter>").count("rules-missing")
        with pytest.raises(RpcError, match="may own the table"):
            session.set(servers(virtual("mail", port=25, rate=5)))
        session.rpc("<discard-changes/>")
        session.set(servers(server("web", real(V4.real, 80, "<weight>5</weight>"))))
    wait_for(lambda: not alarms(session, "rules-missing"), "the alarm to end")
    assert network.connect(V4.stranded, V4.virtual) == V4.director
    assert network.connect(V4.client, V4.virtual, 25) is None


def test_a_director_has_its_rules_in_its_namespace(agent, session, netns):
    session.set(directors(director("blue", netns("blue")))
                + servers(virtual("web", more="<director>blue</director>", nat=True)))
    assert tables("blue") == ["nat_hooks_noria", "noria"]
    assert (sysctl(CONNTRACK, namespace="blue"), sysctl(CONNTRACK)) == (1, 0)
    netns("blue", there=False)
    wait_for(lambda: state(session, "web")["oper-status"] == "missing", "the rules to be gone")
    netns("blue")
    wait_for(lambda: state(session, "web")["oper-status"] == "active", "the rules to come")
    assert sysctl(CONNTRACK, namespace="blue") == 1
    session.set(directors(director("blue", netns("green"))))
    assert (tables("blue"), tables("green")) == ([], ["nat_hooks_noria", "noria"])
    session.set(servers(server("web", operation="delete"))
                + directors(director("blue", operation="delete")))
    agent.log_file.write_text("")  # IPVS may have met the namespace without its loopback


def walk_rules(agent):
    return subprocess.run(["snmpbulkwalk", "-m", "", "-v2c", "-c", "public", "-Oqv", "-t", "30",
                           f"127.0.0.1:{agent.snmp_port}", ".1.3.6.1.4.1.32473.1.1.2.3"],
                          capture_output=True, text=True, check=True).stdout.split()


def test_counters_are_shown_to_people_metrics_and_snmp(agent, session, network):
    session.set(servers(virtual("web", **EVERYTHING)))
    assert network.connect(V4.client, V4.virtual) is None
    assert "Allowed clients: 1 packet of others dropped" in noria(agent, "servers", "web").lines
    shown = noria(agent, "show", "virtual-server", "web", "packet-filter").out
    assert "denied-packets 1" in shown and "real-server" not in shown
    assert re.search("<resource>web</resource><number>1<", session.data(
        "get", '<filter><metrics xmlns="urn:noria:yang:noria-metrics"><metric><name>'
               "packet-filter-denied-packets</name></metric></metrics></filter>"))
    walked = walk_rules(agent)
    assert walked[:2] + walked[3:] == ['"web"', "1", "0", "1", "0", "0", "0", "0"]


def test_a_flush_while_the_agent_is_down_is_drift_but_a_boot_is_not(agent, session, network):
    session.set(servers(virtual("web", nat=True)))
    notes = agent.run / "nftables"
    for boots in (False, True):
        agent.kill()
        nft("flush ruleset")
        sysctl(CONNTRACK, 0)
        if boots:
            notes.write_text("another-boot " + notes.read_text().split(" ", 1)[1])
        agent.start()
        assert network.connect(V4.stranded, V4.virtual) == V4.director
        if not boots:
            expect_drift(agent, "the table inet noria is missing; the sysctl "
                                "net.ipv4.vs.conntrack was turned off (repaired)")


def test_connections_outlive_a_reload_and_the_last_source_nat(agent, session, network, kept):
    def both(**wanted):
        return servers(virtual("web", **wanted) + virtual("six", V6.virtual, **wanted))

    session.set(both(nat=True))
    for family in (V4, V6):
        assert network.connect(family.stranded, family.virtual, keep=kept) == family.director
    agent.process.send_signal(signal.SIGSTOP)  # so that packets come before the repair
    try:
        nft("flush ruleset")
        assert network.all_work(kept)
    finally:
        agent.process.send_signal(signal.SIGCONT)
    expect_drift(agent, "(repaired)")
    session.set(both())
    assert network.all_work(kept)
    assert network.connect(V4.client, V4.virtual) == V4.client
    agent.stop()
    worked = network.all_work(kept)
    agent.start()
    assert worked
    nft("flush ruleset")
    assert network.all_work(kept)
    with agent.session() as again:
        again.set(both(rate=100))
        assert network.all_work(kept)
        again.set(both() + directors(director(
            "main", content="<parameters><conntrack>false</conntrack></parameters>")))
    assert tables() == []


def test_a_firewall_loads_the_rules_that_it_has_saved(agent, session, network, kept):
    config = ""
    for name, family in (("four", V4), ("six", V6)):
        config += (virtual(name, family.virtual, real_port=0, ports=["2000-2009"], nat=True,
                           source=family.sources[0], last_source=family.sources[-1])
                   + virtual(f"{name}-ftp", family.virtual, 21, nat=True, source=family.sources[0])
                   + virtual(f"{name}-all", family.second, 21, more=PERSISTENT, nat=True, rate=9))
    session.set(servers(config))
    assert network.connect(V4.stranded, V4.virtual, keep=kept) in V4.sources
    nft(f"flush ruleset\n{nft('list ruleset')}\n"
        f"delete element inet noria sources_v4 {{ {', '.join(V4.sources)} }}")
    expect_drift(agent, "an element of the set sources_v4 is missing (repaired)")
    assert network.all_work(kept)


@BOTH
def test_real_servers_see_the_fixed_source_address(session, network, family):
    first, *_, last = family.sources
    session.set(servers(
        virtual("one", family.virtual, 80, UDP, nat=True, source=last)
        + virtual("range", family.virtual, 81, nat=True, source=first, last_source=last)
        + virtual("plain", family.virtual, 82, nat=True)))
    assert network.connect(family.stranded, family.virtual, 80, UDP) == last
    assert network.connect(family.stranded, family.virtual, 82) == family.director
    seen = [network.connect(client, family.virtual, 81)
            for client in (family.stranded, family.client, family.other) * 2]
    assert seen[:3] == seen[3:] and len(set(seen)) > 1 and set(seen) <= set(family.sources)
    counts(session, "range", translated_connections=6)
    session.set(servers(server("one", settings(source=first))))
    assert network.connect(family.stranded, family.virtual, 80, UDP) == first


@pytest.fixture(name="standby")
def fixture_standby(netns, network):
    """The namespace of a second director. Gives a function that leads traffic to a host."""
    def lead_to(host):
        ip(f"route replace default via 198.51.100.{host}", "client")
        ip(f"route replace 203.0.113.32/29 via 192.0.2.{host}", "server")

    ip(f"""link add out link outside netns {netns("standby")} type macvlan
           link add in link inside netns standby type macvlan
           link add sync up type veth peer name sync netns standby
           address add 10.9.0.1/24 dev sync""")
    ip(f"""link set dev out up
           link set dev in up
           link set dev sync up
           address add 198.51.100.3/24 dev out
           address add 192.0.2.3/24 dev in
           address add 10.9.0.3/24 dev sync
           address add {V4.virtual} dev lo
           route add local 203.0.113.32/29 dev lo""", "standby")
    sysctl("ipv4/ip_forward", 1, "standby")
    yield lead_to
    lead_to(1)
    ip("link delete dev out\nlink delete dev in\nlink delete dev sync", "standby")


def test_connections_of_a_fixed_source_survive_a_fail_over(standby, session, network, kept):
    def sync(role):
        return f"<sync-daemon><{role}><interface>sync</interface></{role}></sync-daemon>"

    def learnt():
        assert network.all_work(kept)
        with entered("standby"), \
                open("/proc/thread-self/net/ip_vs_conn", encoding="ascii") as table:
            return table.read().count("ESTABLISHED") == 3

    wanted = {"nat": True, "source": V4.sources[0], "last_source": V4.sources[-1],
              "ports": ["2000-2009"], "real_port": 0}
    session.set(directors(director("main", content=sync("master"))
                          + director("standby", "standby", sync("backup")))
                + servers(virtual("web", **wanted)
                          + virtual("twin", more="<director>standby</director>", **wanted)))
    for port, client in enumerate((V4.stranded, V4.client, V4.other), 2000):
        assert network.connect(client, V4.virtual, port, keep=kept, real_port=port) in V4.sources
    wait_for(learnt, "the standby to learn the connections")
    standby(3)
    kept[1].send(b"!")  # a real server speaks first, and must not get a reset
    network.settle()
    wait_for(lambda: network.all_work(kept), "the connections to go on")
    counts(session, "twin", translated_connections=3)

    # The first director's conntrack has missed more than a window of data.
    for end in kept[:2]:
        end.settimeout(60)
    with kept[1].makefile("rb") as received:
        for _ in range(50):
            kept[0].sendall(bytes(10000))
            assert len(received.read(10000)) == 10000
    sysctl("netfilter/nf_conntrack_tcp_be_liberal", 1)
    standby(1)
    try:
        wait_for(lambda: network.all_work(kept), "the connections to return")
    finally:
        sysctl("netfilter/nf_conntrack_tcp_be_liberal", 0)


@pytest.mark.parametrize("family, address, protocol, more", [
    (V4, V4.virtual, TCP, ""), (V6, V6.virtual, UDP, ""), (V4, V4.direct, TCP, DIRECT),
    (V6, V6.virtual, SCTP, "")], ids=["tcp", "udp", "dr", "sctp"])
def test_extra_ports_are_served_and_no_others(session, network, family, address, protocol, more):
    def served(client=family.client):
        return [port for port in (80, 443, 1999, 2000, 2300, 2301)
                if network.connect(client, address, port, protocol, real_port=port)]

    session.set(servers(virtual("web", address, 80, protocol, more, 0, ports=[443, "2000-2300"])))
    assert served() == [80, 443, 2000, 2300] and sysctl(CONNTRACK) == 0
    session.set(servers(virtual("web", address, 80, protocol, more, 0, ports=["1999-2000"],
                                clients=[family.client])))
    assert (served(), served(family.other)) == ([80, 1999, 2000], [])
    session.set(servers(virtual("web", address, 80, protocol, more, 0)))
    assert served() == [80]


def test_extra_ports_are_one_virtual_server(agent, session, network, kept):
    address = "203.0.113.99"
    more = (PERSISTENT + "<scheduler>rr</scheduler><bind-address><interface>lo</interface>"
            '</bind-address><announce xmlns="urn:noria:yang:noria-announce"/>')
    session.set(servers(virtual("ftp", address, 21, TCP, more, 0, ports=["2000-2009"], nat=True,
                                most=3)))
    assert network.connect(V4.stranded, address, 21, keep=kept, real_port=21) == V4.director
    with open_socket(None, V4.director, TCP) as own:
        listener = network.listener(V4.real, TCP, 2001)
        own.settimeout(60)
        own.connect((address, 2001))
        network.settle()
        reset(listener.accept()[0])
    # The client stays with its real server, and has one limit for all ports.
    session.set(servers(server("ftp", real("192.0.2.12", 0) + settings(ports=[990]))))
    assert [network.connect(V4.stranded, address, port, keep=kept, real_port=port)
            for port in (990, 2009, 2000)] == [V4.director, V4.director, None]
    assert network.all_work(kept)
    assert ">3</matched>" in session.rpc(
        '<show-connections xmlns="urn:noria:yang:noria-ipvs"><virtual-server>ftp</virtual-server>'
        "<state>ESTABLISHED</state></show-connections>")
    wait_for(lambda: address in run("ip", "route", "show", "table", "all", "type", "blackhole"),
             "the route")
    mark, shown = str(state(session, "ftp")["firewall-mark"]), noria(agent, "servers", "ftp").out
    assert f"{address}:21," in shown and "2000-2009" in shown and mark in shown
    *_, ports, walked = walk_rules(agent)
    assert (set(ports.strip('"').split(",")), walked) == ({"990", "2000-2009"}, mark)


def test_a_port_belongs_to_one_virtual_server(session, network):
    def wide(name, port, *ports, **more):
        return virtual(name, port=port, real_port=0, ports=ports, **more)

    session.set(servers(wide("web", 80, "2000-2009") + virtual("mail", port=25)))
    mark = state(session, "web")["firewall-mark"]
    member = f"<member><name>a</name><address>{V4.virtual}</address><port>80</port></member>"
    for config, shared in ((virtual("new", port=2005), ":2005"), (wide("new", 81, "20-30"), ":25"),
                           (wide("new", 81, "2009-2020"), ":2009"), (server("new", member), ":80"),
                           (wide("new", 81, 83) + wide("next", 82, 83), ":83"),
                           (server("new", mark=mark), mark)):
        with pytest.raises(RpcError, match=f"{shared} is served by the virtual server"):
            session.set(servers(config))
        session.rpc("<discard-changes/>")
    session.set(servers(wide("udp", 80, 2000, protocol=UDP) + wide("next", 81, 2010)
                        + virtual("all", port=0, more=PERSISTENT, real_port=0, nat=True)))
    assert [network.connect(V4.client, V4.virtual, port, real_port=port)
            for port in (2009, 2010, 2011)] == [V4.client, V4.client, V4.director]


def test_too_big_for_an_extra_port_reaches_the_real_server(session, network):
    """With ECMP, the message may come to a director that does not know the connection."""
    session.set(servers(virtual("web", V4.direct, more=DIRECT, real_port=0, ports=["2000-2009"]))
                + directors(director("main", content="<parameters><schedule-icmp>true"
                                                     "</schedule-icmp></parameters>")))
    message = bytearray(struct.pack(
        "!BB4xH BxH4xBB2x4s4s HH16x", 3, 4, 1400, 0x45, 1500, 64, TCP, socket.inet_aton(V4.direct),
        socket.inet_aton(V4.client), 2005, 5555))
    struct.pack_into("!H", message, 2, -sum(struct.unpack("!24H", message)) % 0xffff)
    with entered("server"):
        receiver = socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP)
    with receiver, entered("client"), \
            socket.socket(socket.AF_INET, socket.SOCK_RAW, socket.IPPROTO_ICMP) as router:
        router.sendto(message, (V4.direct, 0))
        network.settle()
        assert receiver.recv(99, socket.MSG_DONTWAIT).endswith(message)


def test_data_connections_of_a_persistent_port_21_get_its_settings(session, network):
    session.set(servers(
        virtual("ftp", port=21, more=PERSISTENT, real_port=21, nat=True, clients=[V4.stranded])
        + virtual("web", port=8080)))
    assert [network.connect(client, V4.virtual, 2000, real_port=2000)
            for client in (V4.stranded, V4.client)] == [V4.director, None]
    assert network.connect(V4.client, V4.virtual, 8080) == V4.client


@pytest.mark.parametrize("family, request_line, reply", [
    (V4, b"PASV", b"227 Entering Passive Mode (192,0,2,11,8,0)"),
    (V6, b"EPSV", b"229 Entering Extended Passive Mode (|||2048|)")], ids=["ipv4", "ipv6"])
def test_passive_ftp_by_the_kernels_module_has_source_nat(session, network, kept, family,
                                                          request_line, reply):
    run("modprobe", "ip_vs_ftp")
    session.set(servers(virtual("ftp", family.second, 21, real_port=21, nat=True)))
    assert network.connect(family.stranded, family.second, 21, keep=kept, real_port=21)
    assert network.carries(*kept, request_line + b"\r\n")
    kept[1].send(reply + b"\r\n")
    network.settle()
    assert kept[0].recv(99).strip() == reply.replace(b"192,0,2,11", b"203,0,113,81")
    assert network.connect(family.stranded, family.second, 2048, keep=kept,
                           real_port=2048) == family.director
    assert network.all_work(kept)


def random_settings(dice, family):
    def some(*values):
        return dice.choice([None, *values])

    networks = [family.client, family.other, family.routed, family.stranded, "10.0.0.0/8"]
    return {"nat": some(True), "rate": some(500, 600), "most": some(500, 600),
            "clients": some(dice.sample(networks, 2)) or (), "requests": some(10, 46),
            "replies": some(0, 46)}


def expected(wanted, family, client):
    allowed = {*wanted["clients"], family.client if family.routed in wanted["clients"] else None}
    if (wanted["clients"] and client not in allowed) or (client == family.stranded
                                                         and not wanted["nat"]):
        return None, None, None
    return (family.director if wanted["nat"] else client, wanted["requests"] or 0,
            wanted["replies"] or 0)


def test_random_commits_leave_rules_that_outlive_the_agent(agent, session, network):
    dice, now = random.Random(1), {}
    for _ in range(40):
        family, port = dice.choice([V4, V6]), dice.randrange(100, 103)
        name = f"{'six' if family is V6 else 'four'}{port}"
        now[name] = family, port, random_settings(dice, family)
        session.set(servers(virtual(name, family.virtual, port, UDP, **now[name][2])))
        for family, port, wanted in (now[name], dice.choice(list(now.values()))):
            client = dice.choice([family.client, family.other, family.stranded])
            assert network.ask(client, family.virtual, port) == expected(wanted, family, client)
    session.set(servers(virtual("web", **EVERYTHING) + server("marked", settings(rate=5), mark=7)
                        + virtual("all", V6.second, 0, more=PERSISTENT, real_port=0, nat=True,
                                  clients=[V6.client])))
    agent.stop()
    assert network.connect(V4.stranded, V4.virtual) == V4.director
    saved = nft("list ruleset")
    agent.start()  # finds no difference, so the counters go on
    with agent.session() as again:
        counts(again, "web", translated_connections=1)

    # An operator saves all rules, and the firewall loads them while the agent is down.
    agent.kill()
    nft(f"flush ruleset\n{saved}")
    nft("flush set inet noria clients_v4_32")  # in the same transaction, nft 1.1.3 would crash
    # The last agent has also left the table of a director that this one does not know.
    nft("add table inet noria", "client")
    with open(agent.run / "nftables", "a", encoding="ascii") as notes:
        notes.write("- old /run/netns/client\n")
    agent.start()
    assert nft("list tables", "client") == ""
    expect_drift(agent, "an element of the set clients_v4_32 is missing (repaired)")
    assert network.connect(V4.stranded, V4.virtual) == V4.director
