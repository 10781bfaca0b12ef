"""A shortage on the director has an alarm, takes no real server down, and ends no connection."""

import contextlib
import os
import resource
import socket

import pytest

from director import director, directors, run
from firewall import Clients
from health import check, health, status
from kit.hosts import entered
from netconf import servers, wait_for
from nftables import TCP, V4, ip, reset, sysctl, virtual
from verdict import Verdict, wait_until_well

pytestmark = [pytest.mark.kernel, pytest.mark.usefixtures("ipvs"),
              pytest.mark.skipif(os.environ.get("LAB_KIND") != "uml", reason="sets global limits")]

CHECKED = 81  # a port apart, so that the real server takes no check for a client
HEALTH = health("<delay-loop>0.5</delay-loop><timeout>3</timeout><retry>0</retry>"
                + check("port", content=f"<connect-port>{CHECKED}</connect-port>"))
TRACK = "OUTPUT -m conntrack --ctstate NEW -j ACCEPT".split()
CONNTRACK = "netfilter/nf_conntrack_"


@pytest.fixture(name="clients", scope="module")
def fixture_clients():
    clients = Clients()
    clients.listener(V4.real, TCP, CHECKED)
    yield clients
    clients.close()


def limit(stack, name, value):
    with open(f"/proc/sys/net/{name}", encoding="ascii") as file:
        stack.callback(sysctl, name, file.read())
    sysctl(name, value)


def wait_for_condition(session, kind):
    return wait_for(lambda: Verdict(session).find(kind), kind, pause=0.5)


@contextlib.contextmanager
def outlived(session, clients, words):
    """The block makes checks impossible, until the stack that it gets is closed."""
    session.set(servers(virtual("web", more=HEALTH)))
    wait_until_well(session)
    kept = [clients.open(V4.virtual) for _ in range(40)]
    with contextlib.ExitStack() as stack:
        yield stack
        assert words in wait_for_condition(session, "check-degraded").text
    for ends in kept:
        for sender, receiver in (ends, reversed(ends)):
            sender.send(b"!")
            receiver.settimeout(30)
            assert receiver.recv(1) == b"!"
        for end in ends:
            reset(end)
    wait_until_well(session, pause=1)
    assert status(session)[f"{V4.real}:80"]["checks"]["port"]["failures"] == "0"


@pytest.mark.packet_filter
def test_a_full_conntrack(session, clients):
    session.set(directors(director("main", content="<parameters><conntrack>true</conntrack>"
                                                   "</parameters>")))
    run("iptables-legacy", "-A", *TRACK)
    try:
        with outlived(session, clients, "conntrack is full") as stack:
            limit(stack, CONNTRACK + "max", 30)
            wait_for_condition(session, "conntrack-full")
    finally:
        run("iptables-legacy", "-D", *TRACK)
        sysctl("ipv4/vs/conntrack", 0)


@pytest.mark.packet_filter
def test_each_director_has_its_conntrack(session, clients, netns):
    session.set(directors(director("blue", netns("blue"))) + servers(virtual("web")))
    with contextlib.ExitStack() as stack:
        limit(stack, CONNTRACK + "max", 1000)
        with entered("blue"), socket.socket(type=socket.SOCK_DGRAM) as sender:
            run("iptables-legacy", "-A", *TRACK)
            for port in range(20000, 20950):
                sender.sendto(b"!", ("127.0.0.1", port))
        assert "blue" in wait_for_condition(session, "conntrack-full").resource


def test_a_full_neighbour_table(session, clients):
    with outlived(session, clients, "neighbour table is full") as stack:
        limit(stack, "ipv4/neigh/outside/base_reachable_time_ms", 900000)
        stack.callback(ip, "neighbour flush dev outside")
        ip("\n".join(f"neighbour add 10.0.0.{last} dev outside lladdr 2:0:0:0:0:1 nud reachable"
                     for last in range(1, 231)))
        limit(stack, "ipv4/neigh/default/gc_thresh3", 250)
        assert "IPv4" in wait_for_condition(session, "neighbour-table-full").text
        sysctl("ipv4/neigh/default/gc_thresh3", 200)
        ip(f"neighbour delete {V4.real} dev inside")


def test_no_local_ports(session, clients):
    with outlived(session, clients, "Cannot assign") as stack:
        for port in range(62000, 62095):
            stack.enter_context(socket.create_server(("", port)))
        limit(stack, "ipv4/ip_local_port_range", "62000 62099")
        wait_for_condition(session, "local-ports-low")
        sysctl("ipv4/ip_local_port_range", "62000 62093")


def test_few_descriptors(daemon, session, clients):
    session.set(servers(virtual("web")))
    wait_until_well(session)
    pid = daemon.process.pid
    before = resource.prlimit(pid, resource.RLIMIT_NOFILE)
    resource.prlimit(pid, resource.RLIMIT_NOFILE,
                     (len(os.listdir(f"/proc/{pid}/fd")) + 2, before[1]))
    wait_for(lambda: "descriptors-low" in daemon.log(), "the alarm")
    assert clients.fare(V4.virtual) == "ok"
    resource.prlimit(pid, resource.RLIMIT_NOFILE, before)
    wait_for(lambda: not Verdict(session).find("descriptors-low"), "its end", pause=0.5)
