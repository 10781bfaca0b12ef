"""Schedulers that hash send no client to a real server that cannot take it."""

import subprocess

import pytest

from cli import noria
from netconf import real, server, servers, wait_for
from test_traffic import fixture_network  # noqa: F401 - a fixture

pytestmark = pytest.mark.kernel

# Connects from many ports and stays connected; says how many were refused, and waits.
CLIENTS = """
import socket, sys
clients = [socket.socket() for _ in range(int(sys.argv[1]))]
print(sum(bool(client.connect_ex(("192.0.2.80", 80))) for client in clients), flush=True)
sys.stdin.read()
"""


def connect(count=24):
    return subprocess.Popen(["ip", "netns", "exec", "client", "/usr/bin/python3", "-Sc", CLIENTS,
                             str(count)],
                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)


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


@pytest.mark.release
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
