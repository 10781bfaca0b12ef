"""What noria shows of connections that IPVS forwards."""

import json
import socket

import pytest

from cli import noria
from kit.connections import WEB, fixture_busy  # noqa: F401 (a fixture)
from kit.daemons import fixture_plain_daemon  # noqa: F401 (a fixture)
from netconf import real, server, servers, wait_for

pytestmark = pytest.mark.kernel


@pytest.mark.usefixtures("busy")
def test_cli_connections_of_a_virtual_server(daemon):
    found = noria(daemon, "connections", "web", "-n", "2")
    assert found.status == 0 and "and 1 more" in found.out
    assert found.out.count("127.0.0.1:8080") == 2
    assert noria(daemon, "connections", "--client", "203.0.113.0/24").out == "No connections.\n"
    told = json.loads(noria(daemon, "connections", "other", "--json").out)
    assert told["noria-ipvs:show-connections"]["matched"] == "1"


@pytest.mark.usefixtures("busy")
def test_cli_servers_with_their_traffic(daemon):
    with socket.create_connection(WEB, 10) as client:
        def busiest():
            client.sendall(bytes(1000))
            return noria(daemon, "top", "-s", "in").lines[1].split()
        wait_for(lambda: busiest()[0] == "web" and busiest()[-4] != "0", "the busiest to be first")
    one = noria(daemon, "servers", "web")
    heading, row = one.out.split("\n\n")[1].splitlines()
    assert row[heading.index("OPEN"):][:4].strip() == "3"
    listed = noria(daemon, "servers")
    assert listed.status == 2 and "no real server" in listed.out  # the one of a mark has none


def test_cli_status_of_a_real_server_that_drains(daemon, ipvs):
    wait_for(lambda: "It is starting" not in noria(daemon).out, "SNMP, which begins last")
    with daemon.session() as session:
        session.set(servers(server("web", "<forwarding-method>dr</forwarding-method>"
                                   + real("127.0.0.2", 80) + real("127.0.0.3", 80),
                                   "127.0.0.1", 80)))
        assert noria(daemon).status == 0
        session.rpc('<action xmlns="urn:ietf:params:xml:ns:yang:1"><virtual-servers xmlns="'
                    'urn:noria:yang:noria-virtual-server"><virtual-server><name>web</name>'
                    "<real-server><address>127.0.0.2</address><port>80</port>"
                    '<drain xmlns="urn:noria:yang:noria-operations"><reason>new disk</reason>'
                    "</drain></real-server></virtual-server></virtual-servers></action>")
    wait_for(lambda: "drained" in noria(daemon, "servers", "web").out, "the drain to end")
    found = noria(daemon, "servers", "web")
    assert found.status == 0 and "new disk" in found.out
