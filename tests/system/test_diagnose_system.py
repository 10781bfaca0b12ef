"""'noria diagnose' names what the server around Noria does to the traffic."""

import contextlib
import os
import subprocess
import time

import pytest

from cli import noria
from daemon import Daemon
from firewall import diagnosis
from kit.hosts import entered
from netconf import real, server, servers
from nftables import has_nftables, ip, nft
from sync_table import INACTIVE, fill_table, make_entry

DIRECTOR = f"system-{os.getpid()}"
SERVICES = {"four": ("192.0.2.80", 80), "six": ("2001:db8::80", 80), "other": ("192.0.2.80", 81)}


@contextlib.contextmanager
def director(folder, **options):
    ip(f"netns add {DIRECTOR}")
    with contextlib.ExitStack() as stack:
        stack.callback(ip, f"netns delete {DIRECTOR}")
        ip("link set lo up\nlink add eth0 up type veth peer name eth1\nlink set eth1 up\n"
           "address add 192.0.2.80/24 dev eth0\naddress add 2001:db8::80/64 dev eth0 nodad",
           DIRECTOR)
        stack.enter_context(entered(DIRECTOR))
        agent = Daemon(folder, **options).start()
        stack.callback(agent.stop)
        with agent.session() as session:
            session.set(servers("".join(server(name, real(*end), *end)
                                        for name, end in SERVICES.items())))
        yield agent


def list_lines(agent, name, subject):
    return [line for line in diagnosis(agent, name) if line["looked-at"] == subject]


def list_taken(agent):
    return [name for name in SERVICES
            if any(line["result"] == "FAULT" for line in list_lines(agent, name, "DNAT"))]


@pytest.mark.parametrize("kind", [
    "nft", pytest.param("legacy", marks=[pytest.mark.kernel, pytest.mark.packet_filter])])
def test_traffic_that_a_published_port_of_docker_takes_is_named(tmp_path, kind):
    def add(program, *rules):
        for rule in rules:
            subprocess.run(f"{program}-{kind} -t nat {rule}", shell=True, check=True)
    if kind == "nft" and not has_nftables():
        pytest.skip("this kernel has no nftables")
    jump = "-A PREROUTING -m addrtype --dst-type LOCAL -j DOCKER"
    publish = "-A DOCKER {} ! -i docker0 -p {} --dport {} -j DNAT --to-destination {}".format
    with director(tmp_path, null="all") as agent:
        add("iptables", "-N DOCKER", "-A DOCKER -i docker0 -j RETURN",
            publish("-d 127.0.0.1", "tcp", 81, "172.17.0.2:81"),
            publish("", "udp", 81, "172.17.0.2:81"), publish("", "tcp", 80, "172.17.0.2:80"))
        assert list_taken(agent) == []
        add("iptables", jump)
        assert list_taken(agent) == ["four"]
        add("ip6tables", "-N DOCKER", jump, publish("! -s fe80::/10", "tcp", 80, "'[fd00::2]:80'"))
        add("iptables", "-I PREROUTING -d 192.0.2.0/24 -p tcp --dport 80 -j ACCEPT",
            "-A PREROUTING -p tcp --dport 70:90 -m comment --comment 'no -j RETURN' -j REDIRECT")
        assert list_taken(agent) == ["six", "other"]


def test_traffic_that_a_nat_chain_of_nftables_takes_is_named(tmp_path):
    if not has_nftables():
        pytest.skip("this kernel has no nftables")
    with director(tmp_path, null="all") as agent:
        nft("table ip own { chain in { type nat hook prerouting priority dstnat; "
            "iifname != docker0 tcp dport { 80, 443 } counter dnat to 172.17.0.2; }; }")
        assert list_taken(agent) == ["four"]
        nft("insert rule ip own in ip saddr 198.51.100.0/24 accept")
        assert [line["result"] for line in list_lines(agent, "four", "DNAT")] == ["note"]


@pytest.mark.kernel
@pytest.mark.packet_filter  # for Linux 6.1, which lists slowly and has 4,096 buckets
def test_traffic_of_a_large_table_is_listed_for_a_limited_time(tmp_path):
    with director(tmp_path, null=False) as agent:
        assert list_lines(agent, "four", "hash table") == []
        assert "incomplete" not in noria(agent, "connections").out
        agent.stop()  # It would stop the sync daemon that fills the table.
        address = SERVICES["four"][0]
        # Only one entry is active, so that diagnose counts the handshakes.
        fill_table(DIRECTOR, [make_entry(number, address, address, state=4, flags=INACTIVE)
                              for number in range(1, 150000)]
                   + [make_entry(0, address, address)])
        agent.start()
        began = time.monotonic()
        listed = noria(agent, "connections", "other")
        lines = diagnosis(agent, "four")
        assert time.monotonic() - began < 30
        assert "incomplete" in listed.out and "No connections" not in listed.out
        assert listed.status == 1
        assert {line["looked-at"] for line in lines if line["result"] == "note"} >= {
            "hash table", "handshakes"}
