"""Schedulers that hash send no client to a real server that cannot take it."""

import itertools
import subprocess

import pytest

from cli import noria
from kit.connections import connect
from kit.traffic import fixture_network  # noqa: F401 (a fixture)
from netconf import real, server, servers, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]


@pytest.mark.parametrize("scheduler", ["sh", "mh"])
def test_no_client_is_refused(network, ipvs, daemon, session, scheduler):
    def configure(first, both=""):
        session.set(servers(server(
            "web", f"<scheduler>{scheduler}</scheduler><scheduler-flags>port</scheduler-flags>"
            + real("198.51.100.11", 80, first + both) + real("198.51.100.12", 80, both),
            "192.0.2.80", 80, operation="replace")))

    configure("")
    with connect() as staying:
        assert staying.stdout.readline() == "0\n"
        assert noria(daemon, "drain", "web", "198.51.100.11").status == 0
        wait_for(lambda: "fallback" in ipvs("-Sn"), "the drain")
        with connect() as new:
            assert new.stdout.readline() == "0\n"
    assert noria(daemon, "resume", "web").status == 0
    few = "<upper-threshold>3</upper-threshold>"
    # With such weights, the first real server would have all buckets of sh.
    for limit in (["<weight>0</weight>"], [few], [few, "<weight>1000</weight>"]):
        configure(*limit)
        with connect() as new:
            assert new.stdout.readline() == "0\n", limit


# Begins a connection to two addresses from each of some ports.
BEGINNINGS = """
import socket, sys
for source in range(int(sys.argv[1]), int(sys.argv[2])):
    for address in ("192.0.2.80", "192.0.2.1"):
        with socket.socket() as client:
            client.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            client.setblocking(False)
            client.bind(("", source))
            client.connect_ex((address, 80))
"""
HOSTS = [f"198.51.100.{number}" for number in (21, 22, 23, 24)]


def hashed(weight):
    """The first real server has the given weight, and the others have 3."""
    return servers(server(
        "web", "<scheduler>mh</scheduler><scheduler-flags>fallback port</scheduler-flags>"
        "<forwarding-method>dr</forwarding-method>" + "".join(
            real(host, 80, f"<weight>{weight if host == HOSTS[0] else 3}</weight>")
            for host in HOSTS), "192.0.2.80", 80, operation="replace"))


def add_by_hand(ipvs, service, weight):
    """Like hashed(), but the first real server then gets the weight 0."""
    ipvs("-A", "-t", service, "-s", "mh", "-b", "mh-fallback,mh-port")
    for host in HOSTS:
        ipvs("-a", "-t", service, "-r", host, "-g", "-w", str(weight if host == HOSTS[0] else 3))
    ipvs("-e", "-t", service, "-r", HOSTS[0], "-g", "-w", "0")


def test_mh_chooses_alike_after_each_history(network, ipvs, daemon):
    """192.0.2.1 has the table of a director whose first real server has never had a weight."""
    def expect_equal_choices(history):
        first = next(firsts)
        subprocess.run(["ip", "netns", "exec", "client", "/usr/bin/python3", "-Sc", BEGINNINGS,
                        str(first), str(first + 200)], check=True)
        choices = [{words[3]: words[5].removesuffix(":80")
                    for words in map(str.split, ipvs("-Lnc").splitlines()[2:])
                    if words[4] == service and int(words[3].partition(":")[2]) >= first}
                   for service in ("192.0.2.80:80", "192.0.2.1:80")]
        assert len(choices[0]) == 200 and choices[0] == choices[1], history
        assert HOSTS[0] not in choices[0].values(), history

    def commit(*weights):
        with daemon.session() as session:
            for weight in weights:
                session.set(hashed(weight))

    firsts = itertools.count(2000, 200)
    add_by_hand(ipvs, "192.0.2.1:80", 0)
    for weights in ([0], [3, 0], [7, 0]):
        commit(*weights)
        expect_equal_choices(weights)
    daemon.stop()
    ipvs("-D", "-t", "192.0.2.80:80")
    daemon.start()
    expect_equal_choices("a boot")
    daemon.stop()
    daemon.start()
    expect_equal_choices("a restart")
    with daemon.session() as session:
        session.set(servers(server("web", f"<sorry-server><address>{HOSTS[0]}</address><port>80"
                                   "</port><inhibit>true</inhibit></sorry-server>")))
    expect_equal_choices("a sorry server that waits")
    # The agent adds the server after the others, and the order counts a little.
    commit(7)
    ipvs("-d", "-t", "192.0.2.1:80", "-r", HOSTS[0])
    ipvs("-a", "-t", "192.0.2.1:80", "-r", HOSTS[0], "-g", "-w", "3")
    ipvs("-e", "-t", "192.0.2.1:80", "-r", HOSTS[0], "-g", "-w", "0")
    # This order pauses the server like a drain. A drain without connections would end at once.
    assert noria(daemon, "call", "virtual-server", "web", "real-server", f"{HOSTS[0]}:80",
                 "override-weight", "weight", "0").status == 0
    commit(3)
    expect_equal_choices("a new weight during a pause")


@pytest.mark.parametrize("scheduler", ["dh", "lblc", "lblcr"])
def test_hashing_of_the_destination_passes_over_a_real_server(network, ipvs, daemon, session,
                                                              scheduler):
    """All clients ask for one address, so all go to one real server as long as it takes them."""
    def configure(own):
        session.set(servers(server("web", f"<scheduler>{scheduler}</scheduler>" + "".join(
            real(address, 80, own.get(address, "<weight>100</weight>"))
            for address in ("198.51.100.11", "198.51.100.12")), "192.0.2.80", 80,
            operation="replace")))

    def count_connections():
        return {words[1].removesuffix(":80"): int(words[4])
                for words in map(str.split, ipvs("-Ln").splitlines()[4:])}

    def find_favourite():
        counts = count_connections()
        assert sorted(counts.values()) == [0, 24]
        return max(counts, key=counts.get)

    configure({})
    with connect() as staying:
        assert staying.stdout.readline() == "0\n"
        favourite = find_favourite()
        assert noria(daemon, "drain", "web", favourite).status == 0
        wait_for(lambda: f"{favourite}:80 -m -w 0" in ipvs("-Sn"), "the drain")
        with connect() as new:
            assert new.stdout.readline() == "0\n"
            assert list(count_connections().values()) == [24, 24]
        assert noria(daemon, "resume", "web").status == 0
        wait_for(lambda: f"-s {scheduler}\n" in ipvs("-Sn"), "the configured scheduler")
        for limit in ("<weight>0</weight>",
                      "<weight>100</weight><upper-threshold>3</upper-threshold>"):
            configure({favourite: limit})
            with connect() as new:
                assert new.stdout.readline() == "0\n", limit
                assert count_connections()[favourite] <= 25, limit
