"""A pair of directors on namespaces, with VRRP and a service on each member."""

import contextlib

import pytest

from group_sync import in_sync
from kit.networks import Network
from kit.nodes import ADDRESS, SERVICE
from netconf import wait_for

GATEWAY = "198.51.100.100"  # of the real servers on the second link

# The connections to port 81 stay open.
SERVICES = 'import socket; silent = socket.create_server(("", 81))' + SERVICE


def instance(name, vrid, address):
    """The lines of an instance that prefers alpha."""
    return [f"set vrrp instance {name} interface eth0 vrid {vrid} advertise-interval 50 "
            f"virtual-address {address}/24",
            f"set --member alpha vrrp instance {name} priority 150"]


@contextlib.contextmanager
def directors(folder, count=2, **options):
    """The members, and a client at the switch."""
    with Network(folder, client=True) as network:
        members = network(count, **options)
        if options.get("joined", True):
            in_sync(*members)
        yield members


def shared_members(name="pair", count=2, **options):
    """A fixture of directors() for all tests of a file. Assign it to a name in that file."""
    @pytest.fixture(name=name, scope="module")
    def fixture(tmp_path_factory):
        with directors(tmp_path_factory.mktemp(name), count, **options) as members:
            yield members
    return fixture


fixture_shared_pair = shared_members()


@pytest.fixture(name="pair")
def fixture_pair(tmp_path):
    with directors(tmp_path) as (alpha, bravo):
        alpha.start_service()
        bravo.start_service()
        alpha.commit(f"set virtual-server web address {ADDRESS}:80 real-server 127.0.0.1:80",
                     "set virtual-server web health delay-loop 300ms retry 0 check port tcp",
                     *instance("web", 51, ADDRESS))
        alpha.comes_to_serve()
        bravo.wait_until("ready", alpha)
        yield alpha, bravo


def refusal(member, *words, status=1):
    done = member.noria(*words)
    assert done.status == status, done
    return " ".join(done.err.split())


def set_forwarding(member, value):
    member.node.run("sysctl", "-qw", f"net.ipv4.ip_forward={value}")


@pytest.fixture(name="gateways")
def fixture_gateways(tmp_path):
    """Two directors in front of a real server of nat."""
    with directors(tmp_path, null=False, links=2) as (alpha, bravo):
        alpha.switch.add_host("real", "198.51.100.21", link=1, gateway=GATEWAY).start(SERVICES)
        yield alpha, bravo


def wait_for_readiness(member, **wanted):
    def told(leaf):
        return {one.findtext("name"): one.findtext(leaf)
                for one in member.status().findall("service[name='web']/member")}
    try:
        wait_for(lambda: wanted.items() <= told("readiness").items(), str(wanted), pause=0.3)
    except AssertionError as error:
        raise AssertionError(f"{told('reason')}\n{member.log()[-1500:]}") from error


@contextlib.contextmanager
def not_forwarding(member):
    """The member uses nat without forwarding: its checks pass, and it serves nobody."""
    member.node.shell("sysctl -w net.ipv4.ip_forward=0")
    own = f"--member {member.name} virtual-server web"
    member.do("configure", text=f"set {own} forwarding-method nat\ncommit\n")
    yield
    member.do("configure", text=f"delete {own}\ncommit\n")


def wait_for_guards(*members):
    """The agent writes the file before it starts the guard, and touches it afterwards."""
    for member in members:
        file = member.run / "guard.main"
        wait_for(file.exists, f"the guard of {member.name}")
        written = file.stat().st_mtime_ns
        wait_for(lambda: file.stat().st_mtime_ns != written, "the next touch")
