"""Checked sorry servers in a real kernel, under a client."""

import pathlib
import re
import subprocess

import pytest

from cli import noria
from health import HASTY, QUICK, Listener, check, health
from kit.daemons import fixture_plain_ipvs_daemon  # noqa: F401 (a fixture)
from kit.health_checks import HTTP, weights
from kit.traffic import CLEANUP, HANDLER, Traffic, fetch, set_up_network
from netconf import real, server, servers, stays, wait_for
from verdict import Verdict, wait_until_well
from webs import Web, is_up

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

FIRST, SECOND, MAIN = (f"198.51.100.1{number}" for number in (1, 2, 3))
CHECKED = "<check-sorry-servers>true</check-sorry-servers>"
UNCHANGED = "the kernel's table is as configured"

# With direct routing, the replies pass the director, and have its own address as their source.
MORE_SETUP = """
ip netns add web3
ip link add to-web3 type veth peer name eth0 netns web3
ip link set to-web3 master inside up
ip -n web3 link set lo up; ip -n web3 link set eth0 up
ip -n web3 addr add 198.51.100.13/24 dev eth0
ip -n web3 route add default via 198.51.100.1
sysctl -qw net.ipv4.conf.inside.accept_local=1 net.ipv4.conf.all.rp_filter=0
sysctl -qw net.ipv4.conf.inside.rp_filter=0
for n in 1 2 3; do ip -n web$n addr add 192.0.2.80/32 dev lo; done
"""

# Opens a connection to each of two real servers, and resets them when its input ends.
HOLD = """
import socket, struct, sys
held = [socket.create_connection(("192.0.2.80", 80)) for _ in range(2)]
for each in held:
    each.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
print("open")
sys.stdin.read()
"""


class AnyAddressWeb(Web):
    """A web server that also answers on the virtual address."""

    def start(self):
        name = f"web{self.number}"
        self.process = subprocess.Popen(
            ["ip", "netns", "exec", name, "/usr/bin/python3", "-c", HANDLER, name, ""])
        wait_for(lambda: fetch(f"http://{self.address}/"), f"{name} to answer")


@pytest.fixture(name="webs")
def fixture_webs(ipvs):
    """The two sorry servers, and the real server."""
    set_up_network()
    webs = [AnyAddressWeb(number) for number in (1, 2, 3)]
    try:
        subprocess.run(["sh", "-ec", MORE_SETUP], check=True)
        wait_for(lambda: all(map(is_up, ("inside", "to-client", "to-web3"))), "the links")
        for web in webs:
            web.start()
        yield webs
    finally:
        for web in webs:
            web.end()
        subprocess.run(["sh", "-c", "ip link del to-web3; ip netns del web3" + CLEANUP], check=True)


def sorry(address, content=""):
    return f"<sorry-server><address>{address}</address><port>80</port>{content}</sorry-server>"


def configure(daemon, settings=HTTP + CHECKED, method="nat", pool=real(MAIN, 80), first=""):
    with daemon.session() as session:
        session.set(servers(server(
            "web", f"<scheduler>rr</scheduler><forwarding-method>{method}</forwarding-method>"
            + health(HASTY.replace("<timeout>1<", "<timeout>5<") + settings) + pool
            + sorry(FIRST, first) + sorry(SECOND), "192.0.2.80", 80, operation="replace")))


def reaches(*serving, quiet=()):
    wanted = {**dict.fromkeys(serving, 1), **dict.fromkeys(quiet, 0)}
    wait_for(lambda: weights() == wanted, f"the table {wanted}")


def expect_answers(traffic, *addresses):
    """A server that has lost its clients may stay for their closed connections."""
    wait_for(lambda: {address for address, weight in weights().items() if weight} == set(addresses),
             f"the weights of {addresses}")
    traffic.more(3)  # Some requests were under way.
    start = len(traffic.replies)
    traffic.more(10)
    assert set(traffic.replies[start:]) == {f"web{address[-1]}" for address in addresses}


def read_verdict(daemon):
    with daemon.session() as session:
        return Verdict(session)


@pytest.mark.parametrize("method", ["nat", "dr"])
def test_checked_sorry_servers_serve_while_they_are_up(webs, daemon, method):
    first, _, main = webs
    configure(daemon, method=method)
    with Traffic() as traffic:
        expect_answers(traffic, MAIN)
        main.end()
        expect_answers(traffic, FIRST, SECOND)
        first.end()
        expect_answers(traffic, SECOND)
        wait_for(lambda: read_verdict(daemon).find("sorry-server-down"), "the warning")

        start, before = len(traffic.replies), daemon.log().count(UNCHANGED)
        daemon.stop()
        daemon.start()
        assert daemon.log().count(UNCHANGED) == before + 1
        traffic.more(10)
        assert set(traffic.replies[start:]) == {"web2"}
        assert read_verdict(daemon).find("sorry-server-down")

        first.start()
        expect_answers(traffic, FIRST, SECOND)
        main.start()
        expect_answers(traffic, MAIN)
    with daemon.session() as session:
        wait_until_well(session)


def test_checked_sorry_servers_keep_their_connections_at_the_return(webs, daemon, ipvs):
    def count_open():
        return sum(int(line.split()[4]) for line in ipvs("-Ln").splitlines()[4:])

    webs[2].end()
    configure(daemon)
    do(daemon, "set director main reconciliation interval 1", "commit")
    reaches(FIRST, SECOND)
    with subprocess.Popen(["ip", "netns", "exec", "client", "/usr/bin/python3", "-uc", HOLD],
                          stdin=subprocess.PIPE, stdout=subprocess.PIPE) as held:
        held.stdout.readline()
        webs[2].start()
        reaches(MAIN, quiet=[FIRST, SECOND])
        daemon.stop()
        daemon.start()
        stays(lambda: count_open() == 2, "the connections", 2)
    reaches(MAIN)
    assert "drift on" not in daemon.log()


def test_checked_sorry_servers_that_are_down_evict_no_real_server(webs, daemon):
    webs[0].end()
    webs[1].end()
    configure(daemon, HTTP + CHECKED + "<quorum>2</quorum>")
    wait_for(lambda: read_verdict(daemon).kinds().count("sorry-server-down") == 2, "the checks")
    with Traffic() as traffic:
        expect_answers(traffic, MAIN)
    assert read_verdict(daemon).status == "warning"
    webs[0].start()
    wait_for(lambda: weights().get(FIRST), "the backup")
    diagnosis = noria(daemon, "diagnose", "web", COLUMNS="400")
    assert diagnosis.status == 1 and "gets no clients while the quorum is lost" in diagnosis.out


def test_a_sorry_server_without_checks_follows_the_drain_of_its_real_server(webs, daemon):
    """The recipe of the manual for failing open."""
    pool, settings = real(FIRST, 80) + real(SECOND, 80), "<on-failure>inhibit</on-failure>"
    configure(daemon, HTTP + settings, pool=pool)
    do(daemon, f"drain --host {FIRST} --wait")
    configure(daemon, HTTP.replace("^web", "^wrong") + settings, pool=pool)
    wait_for(lambda: read_verdict(daemon).find("quorum-lost"), "all checks to fail")
    with Traffic() as traffic:
        expect_answers(traffic, SECOND)


def test_checked_sorry_servers_all_serve_if_none_is_up(webs, daemon):
    configure(daemon)
    for web in (webs[2], webs[0]):
        web.end()
    reaches(SECOND)
    webs[1].end()
    reaches(FIRST, SECOND)
    assert re.search(r"is down \(.*\), and gets the clients", noria(daemon, "servers", "web").out)
    webs[0].start()
    reaches(FIRST)
    configure(daemon, HTTP)
    reaches(FIRST, SECOND)
    configure(daemon, HTTP + CHECKED + "<on-failure>inhibit</on-failure>")
    reaches(FIRST, quiet=[SECOND, MAIN])


def test_checked_sorry_servers_with_ipv6_udp_and_mh(daemon):
    main, first, second = (Listener(address="::1") for _ in range(3))

    def serve(*listeners):
        def read_ports():
            table = pathlib.Path("/proc/net/ip_vs").read_text()
            return {int(port, 16) for port in re.findall(r"-> \[\S+\]:(\w{4})\s+\S+\s+1", table)}
        ports = {listener.port for listener in listeners}
        wait_for(lambda: read_ports() == ports, f"the ports {ports}")

    spares = "".join(f"<sorry-server><address>::1</address><port>{listener.port}</port>"
                     "</sorry-server>" for listener in (first, second))
    with daemon.session() as session:
        session.set(servers(server(
            "dns", "<protocol>udp</protocol><scheduler>mh</scheduler>"
            + health(QUICK + check("port") + CHECKED) + real("::1", main.port) + spares,
            "2001:db8::53", 53)))
    serve(main)
    main.close()
    serve(first, second)
    first.close()
    serve(second)
    first.open()
    serve(first, second)
    main.open()
    serve(main)


def test_checked_sorry_servers_still_fail_open(webs, daemon):
    """The recipe of the manual keeps the clients if a wrong check fails on all servers."""
    pool = real(FIRST, 80) + real(SECOND, 80)
    settings = CHECKED + "<on-failure>inhibit</on-failure>"
    configure(daemon, HTTP + settings, pool=pool)
    with Traffic() as traffic:
        expect_answers(traffic, FIRST, SECOND)
        configure(daemon, HTTP.replace("^web", "^wrong") + settings, pool=pool)
        wait_for(lambda: read_verdict(daemon).kinds().count("sorry-server-down") == 2,
                 "all checks to fail")
        wait_for(lambda: read_verdict(daemon).find("quorum-lost"), "the lost quorum")
        expect_answers(traffic, FIRST, SECOND)
    assert set(traffic.replies) == {"web1", "web2"}


def test_checked_sorry_server_follows_the_drain_of_its_host(webs, daemon):
    webs[2].end()
    configure(daemon, HTTP)
    reaches(FIRST, SECOND)
    assert noria(daemon, "drain", "--host", FIRST).status != 0
    configure(daemon)
    with Traffic() as traffic:
        expect_answers(traffic, FIRST, SECOND)
        start = len(traffic.replies)
        drained = noria(daemon, "drain", "--host", FIRST, "--wait")
        assert drained.status == 0, drained
        webs[0].end()
        expect_answers(traffic, SECOND)
    assert set(traffic.replies[start:]) <= {"web1", "web2"}
    assert re.search(rf"Sorry server {FIRST}:80 is (up|down) .*; drained by root",
                     noria(daemon, "servers", "web").out)
    daemon.stop()
    daemon.start()
    webs[1].end()
    wait_for(lambda: read_verdict(daemon).find("sorry-server-down"), "the warning")
    assert read_verdict(daemon).kinds().count("sorry-server-down") == 1
    stays(lambda: weights() == {SECOND: 1}, "the drained server gets no client", 1)

    configure(daemon, HTTP)
    reaches(FIRST, SECOND)
    configure(daemon)
    reaches(SECOND)
    webs[0].start()
    assert noria(daemon, "resume", "--host", FIRST).status == 0
    reaches(FIRST)


def do(daemon, *lines):
    """Run commands that must succeed, and return what the last one has printed."""
    for line in lines:
        done = noria(daemon, *line.split(), COLUMNS="400")
        assert done.status == 0, done
    return done.out + done.err


def test_checked_sorry_server_stays_drained_when_its_real_server_is_deleted(webs, daemon):
    configure(daemon, pool=real(MAIN, 80) + real(FIRST, 80))
    do(daemon, f"drain web {FIRST}:80 --wait", f"drain --host {FIRST}",
       f"delete virtual-server web real-server {FIRST}:80", "commit --confirm 10m", "commit")
    webs[2].end()
    reaches(SECOND)


def test_checked_sorry_server_is_drained_while_its_real_server_leaves(webs, daemon):
    configure(daemon, pool=real(MAIN, 80) + real(FIRST, 80))
    do(daemon, "set virtual-server web graceful-removal timeout 5s", "commit")
    held = subprocess.Popen(["ip", "netns", "exec", "client", "/usr/bin/python3", "-uc", HOLD],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    with held:
        held.stdout.readline()
        do(daemon, f"delete virtual-server web real-server {FIRST}:80", "commit",
           f"drain --host {FIRST} --timeout 5s")
        webs[2].end()
        wait_for(lambda: weights().get(SECOND), "the lost quorum")
        assert not weights().get(FIRST)
        with daemon.session() as session:
            wait_for(lambda: not session.get("virtual-servers/virtual-server/leaving/port"),
                     "the end of the removal")
    reaches(SECOND)


def test_checked_sorry_warns_before_clients_get_to_a_dead_one(webs, daemon):
    webs[2].end()
    webs[0].end()
    configure(daemon)
    reaches(SECOND)
    assert "this sorry server is down" in noria(daemon, "diagnose", "web", COLUMNS="400").out
    for edit in (f"delete virtual-server web sorry-server {SECOND}:80",
                 "delete virtual-server web health check-sorry-servers"):
        preview = do(daemon, edit, "validate")
        assert "Loss: Virtual server web: its sorry servers serve its clients now" in preview
        assert (f"{FIRST} port 80 is down, and will get clients" in preview) == ("health" in edit)
        do(daemon, "discard")
    assert "no working sorry server" not in do(daemon, f"drain --host {FIRST}")
    refused = noria(daemon, "drain", "--host", SECOND, COLUMNS="400")
    assert refused.status == 1 and "no working sorry server" in refused.err, refused
    assert "no working sorry server" in do(daemon, f"drain --host {SECOND} --force")


def test_checked_sorry_server_is_checked_through_the_virtual_address(webs, daemon):
    own = health(check("way", "<tcp/>", "<via>virtual-address</via>"))
    configure(daemon, HTTP, "dr", first=own)
    state = "virtual-servers/virtual-server/sorry-server/health/status/state"
    with daemon.session() as session:
        wait_for(lambda: session.get(state) == ["up"], "the check to pass")
        subprocess.run("ip -n web1 addr del 192.0.2.80/32 dev lo".split(), check=True)
        wait_for(lambda: session.get(state) == ["down"], "the check to fail")
