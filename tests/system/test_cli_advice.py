"""What noria diagnose advises is run as it is printed, and mends what it was advised for."""

import json
import subprocess

import pytest

from cli import follow_advice, noria
from health import health
from kit.traffic import fetch
from netconf import real, server, servers, wait_for
from webs import fixture_webs  # noqa: F401 - a fixture

pytestmark = pytest.mark.kernel

VIRTUAL, FIRST = "192.0.2.80", "198.51.100.11"
MAINTENANCE = ('<maintenance xmlns="urn:noria:yang:noria-operations"><order>drain</order>'
               "<reason>disks</reason></maintenance>")
NO_INTERFACE = "<bind-address><interface>eth9</interface></bind-address>"


@pytest.fixture(name="network")
def fixture_network(webs):
    """Only the first web server is a real server here."""
    webs[0].start()


def findings(daemon):
    return [line for line in json.loads(noria(daemon, "diagnose", "--json").out)
            if line["result"] != "ok"]


def follow(daemon, found):
    """Run the advice of the line that has found something."""
    [line] = wait_for(lambda: [one for one in findings(daemon) if found in one["found"]], found)
    follow_advice(line["what-to-do"], daemon)


@pytest.mark.parametrize("own, of_real, address, found", [
    ("<enabled>false</enabled>", "", VIRTUAL, "the virtual server is not enabled"),
    ("", "<enabled>false</enabled>", VIRTUAL, "is not enabled"),
    ("", "<weight>0</weight>", VIRTUAL, "its weight is 0"),
    ("", MAINTENANCE, VIRTUAL, "configured maintenance: drain disks"),
    ("", "", "198.51.100.80", "is not on this node"),
    (NO_INTERFACE, "", "203.0.113.80", "there is no interface eth9"),
], ids=["disabled", "disabled real server", "weight", "maintenance", "address", "interface"])
def test_cli_advice_mends(network, daemon_factory, own, of_real, address, found):
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(server("web", own + real(FIRST, 80, of_real), address, 80)))
        follow(daemon, found)
        wait_for(lambda: not findings(daemon), "nothing to be wrong")
        assert fetch(f"http://{address}/") == "web1"
        session.set(servers(server("web", operation="delete")))


def test_cli_advice_turns_forwarding_on_and_ends_orders(network, daemon_factory):
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(server("web", real(FIRST, 80), VIRTUAL, 80)))
        subprocess.run(["sysctl", "-qw", "net.ipv4.ip_forward=0"], check=True)
        follow(daemon, "is off")
        for order in (("web", FIRST), ("--host", FIRST)):
            assert noria(daemon, "drain", *order).status == 0
            follow(daemon, "by an order")
        wait_for(lambda: not findings(daemon), "nothing to be wrong")
        assert fetch(f"http://{VIRTUAL}/") == "web1"
        session.set(servers(server("web", operation="delete")))


def test_cli_advice_releases_and_mends_settings_of_the_kernel(network, daemon_factory):
    """The name of the interface has a dot, which sysctl takes for the end of a name."""
    daemon = daemon_factory()
    follow_advice("ip link add out.7 type veth peer name out.8; ip link set out.8 up; "
                  "ip link set out.7 up; ip address add 203.0.113.80/24 dev out.7; "
                  "ip address add 2001:db8::80/64 dev out.7 nodad; "
                  "sysctl -w net/ipv4/conf/out.7/rp_filter=1 net/ipv6/conf/all/forwarding=0; "
                  "ip route add default via 192.0.2.2 metric 1")
    try:
        with daemon.session() as session:
            session.set(servers(server("web", real(FIRST, 80), "203.0.113.80", 80)))
            assert noria(daemon, "call", "virtual-server", "web", "stand-by").status == 0
            follow(daemon, "stands by")
            follow(daemon, "is strict on out.7")
            wait_for(lambda: not findings(daemon), "nothing to be wrong")
            session.set(servers(server("web", operation="delete") +
                                server("six", real("2001:db8::11", 80), "2001:db8::80", 80)))
            follow(daemon, "of IPv6 is off")
            assert not any("is off" in line["found"] for line in findings(daemon))
            session.set(servers(server("six", operation="delete")))
    finally:
        follow_advice("ip route del default via 192.0.2.2 metric 1; ip link del out.7; "
                      "sysctl -w net/ipv6/conf/all/forwarding=0")


def test_cli_advice_enables_a_vrrp_instance(network, daemon_factory):
    daemon, address = daemon_factory(), "198.51.100.80"
    interface = subprocess.check_output(["ip", "route", "get", FIRST], text=True).split()[2]
    lines = (f"set virtual-server web address {address} port 80 real-server {FIRST} 80\n"
             f"set vrrp instance web interface {interface} virtual-router-id 9 enabled false\n"
             f"set vrrp instance web advertise-interval 100ms virtual-address {address}\ncommit\n")
    assert noria(daemon, "configure", text=lines).err == ""
    follow(daemon, "VRRP web is not enabled")
    wait_for(lambda: fetch(f"http://{address}/") == "web1" if "master" in noria(daemon, "vrrp").out
             else False, "the address", pause=0.5)
    noria(daemon, "configure", text="delete vrrp\ndelete virtual-server web\ncommit\n")
    wait_for(lambda: not (daemon.run / "vrrp" / "keepalived.pid").exists(), "keepalived to end")


def test_cli_advice_of_a_check_by_the_virtual_address_finds_who_lacks_it(network, daemon_factory):
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(servers(server(
            "web", "<forwarding-method>dr</forwarding-method>" + real(FIRST, 80)
            + health("<delay-loop>0.5</delay-loop>"), VIRTUAL, 80)))
    follow(daemon, "nothing checks whether")
    wait_for(lambda: any("does not answer for the virtual address" in line["found"]
                         for line in findings(daemon)), "the verdict", pause=1)
