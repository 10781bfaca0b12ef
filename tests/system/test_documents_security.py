"""docs/security.md is held against a member of a pair that has all services on."""

import contextlib
import pathlib
import re
import socket
import struct
import subprocess

import pytest

from daemon import SANITIZED, SOURCE
from kit.nodes import ADDRESS
from kit.pairs import directors, instance
from netconf import stays, wait_for
from processes import status_of

PAGE = (SOURCE / "docs" / "security.md").read_text()
CAP_NET_ADMIN, CAP_NET_RAW = 12, 13
RING_PORT = 5415
# How the page names what a raw socket reads, by the socket's IP protocol.
RAW = {1: "`ping`", 17: "beacons", 58: "neighbour discovery", 112: "IP protocol 112"}


def read_rows(heading):
    """The cells of the tables below a heading."""
    section = PAGE.split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return [row.split(" | ") for row in re.findall(r"^\| (.*) \|$", section, re.M)]


def split_words(text):
    return re.findall(r"[\w-]+", text)


def run_on(node, *command, **options):
    return subprocess.run([*node.prefix, *command], capture_output=True, timeout=60, check=False,
                          **options)


def list_processes(member):
    """The status of each process in the member's network namespace."""
    holder = pathlib.Path(f"/proc/{member.node.holder.pid}")
    found = []
    for folder in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):  # the process has ended
            if folder != holder and (folder / "ns/net").samefile(holder / "ns/net"):
                found.append(status_of(folder.name))
    return [status for status in found if status]


def list_sockets(member):
    """(kind, port or protocol, program) of each socket that takes packets from anybody."""
    lines = run_on(member.node, "ss", "-Hlnp", "-A", "tcp,udp,raw", text=True).stdout.splitlines()
    return {(kind.upper() if kind in ("tcp", "udp") else "raw", int(local.split(":")[-1]), program)
            for kind, _, _, _, local, *users in map(str.split, lines)
            for program in re.findall(r'"(.*?)"', str(users)) or ["kernel"]}


@contextlib.contextmanager
def guarded(member):
    """The agent hangs, and its guard listens."""
    with member.hanging():
        wait_for(lambda: ("raw", socket.IPPROTO_UDP, "noria-guard") in list_sockets(member),
                 "the guard's socket", pause=0.5)
        yield


@pytest.fixture(name="member")
def fixture_member(tmp_path):
    """The master of a pair. The other member is off, so no real beacon arrives."""
    with directors(tmp_path) as (alpha, bravo):
        alpha.start_service()
        alpha.commit(*instance("web", 51, ADDRESS), "set vrrp instance web track-readiness true",
                     "set vrrp agent-hold-time 5")
        alpha.comes_to_serve()
        alpha.stop_service()
        wait_for((alpha.run / "vrrp-guard").exists, "the guard")
        bravo.power_off()
        yield alpha


def test_the_security_page_has_each_process_and_port(member):
    member.commit("set restconf enabled true", "set metrics openmetrics enabled true",
                  "set metrics-history enabled true", "set snmp-agent community public",
                  "set snmp-agent listen all address 0.0.0.0",
                  "set virtual-server other address 192.0.2.99:80 real-server 192.0.2.200:80",
                  *(f"set virtual-server other health check {kind} {kind}"
                    for kind in ("http", "ping", "bfd")))
    users = {name: row[1] for row in read_rows("What a break-in costs")[1:]
             for name in re.findall(r"noria[\w-]+|corosync|keepalived", row[0])}
    wait_for(lambda: {status["Name"] for status in list_processes(member)} >= set(users),
             f"all of {sorted(users)}", pause=0.5)
    wait_for(lambda: {port for _, port, _ in list_sockets(member)} >=
             {112, 161, 830, 3784, RING_PORT, 8443, 9830}, "all ports", pause=0.5)
    with guarded(member):
        processes, sockets = list_processes(member), list_sockets(member)
    for status in processes:
        name = status["Name"]
        assert name in split_words(PAGE), f"the page lacks the process {name}"
        if name in users:
            assert ("0" in status["Uid"].split()) == (users[name] == "root"), name
    for kind, port, program in sockets:
        assert program in users, f"the page does not say that {program} reads the network"
        if kind == "raw":
            assert port in RAW and RAW[port] in PAGE, f"{program} reads the IP protocol {port}"
        elif kind == "TCP" or port < 32768:  # higher ports of UDP are those of senders
            rows = [row for row in read_rows("Ports")
                    if {kind, str(port)} <= {*split_words(row[0])}]
            assert rows, f"the page lacks {kind} {port} of {program}"
            # The agent opens the sockets of its child programs.
            assert program in ("noriad", *split_words(rows[0][2])), (kind, port)


def read_beacon(member):
    """The beacon that the guard waits for, from its input (agent/readiness/guard_file.h)."""
    return b"".join(struct.unpack_from("8x8s16x8s", (member.run / "vrrp-guard").read_bytes()))


def test_the_guard_is_confined_and_reads_only_the_ports_of_the_ring(member):
    def is_obeyed(beacon, port):
        sent = run_on(member.switch, "bash", "-c", f"cat >/dev/udp/{member.address}/{port}",
                      input=beacon)
        assert sent.returncode == 0
        return tracked.read_text() != before

    old = read_beacon(member)
    member.wait_for_present()
    member.do("group", "remove", "bravo")
    wait_for(lambda: read_beacon(member) != old, "the cookie of the new key")
    beacon, tracked = read_beacon(member), member.run / "vrrp" / "order.web"
    with guarded(member):
        status, before = status_of(member.child("noria-guard")), tracked.read_text()
        assert int(status["CapPrm"], 16) == 1 << CAP_NET_ADMIN | 1 << CAP_NET_RAW
        assert status["NoNewPrivs"] == "1"
        assert status["Seccomp"] == "2" or SANITIZED
        wrong = [(old, RING_PORT), (beacon, RING_PORT - 1), (beacon, RING_PORT + 1)]
        stays(lambda: not any(is_obeyed(*each) for each in wrong), "the instance", 3, 0.5)
        wait_for(lambda: is_obeyed(beacon, RING_PORT), "the guard to step down", pause=0.5)
