"""A pair of directors on namespaces, with VRRP and a service on each member."""

import contextlib
import subprocess

import pytest

from ecmp import shell
from group import Member, Namespaces, Network
from group_sync import in_sync
from netconf import stays, wait_for
from vrrp import Node

ADDRESS, SECOND = "192.0.2.100", "192.0.2.101"

SERVICE = """
import contextlib, socket
listener = socket.create_server(("", 80))
print(flush=True)
while True:
    with contextlib.suppress(OSError), listener.accept()[0] as client:
        client.sendall(socket.gethostname().encode())
"""

# The connections to port 81 stay open.
SERVICES = 'import socket; silent = socket.create_server(("", 81))' + SERVICE


class Director(Member):
    """A member whose service can be stopped."""

    service = None

    def commit(self, *lines):
        self.do("configure", text="\n".join([*lines, "commit", ""]))

    def start_service(self):
        self.service = subprocess.Popen([*self.node.prefix, "/usr/bin/python3", "-Sc", SERVICE],
                                        stdout=subprocess.PIPE)
        self.service.stdout.readline()

    def stop_service(self):
        if self.service:
            self.service.kill()
            self.service.communicate()
        self.service = None

    def wait_until(self, readiness, seen_by=None):
        path = f"service[name='web']/member[name='{self.name}']/readiness"
        wait_for(lambda: (seen_by or self).status().findtext(path) == readiness,
                 f"{self.name} to be {readiness}", pause=0.2)

    def power_off(self):
        self.kill()
        Node(self.number, self).kill_keepalived()
        self.node.ip("address flush dev eth0 secondary")

    def holds(self):
        return bool(subprocess.check_output([*self.node.prefix, "ip", "address", "show", "to",
                                             ADDRESS]))

    def answerer(self, address=ADDRESS):
        """The name of the member that serves a client on this member's link, or ''."""
        return subprocess.run(
            [*self.switch.prefix, "timeout", "5", "bash", "-c", f"cat </dev/tcp/{address}/80"],
            capture_output=True, text=True, check=False).stdout

    def comes_to_serve(self, address=ADDRESS):
        wait_for(lambda: self.answerer(address) == self.name, f"{self.name} to serve", pause=0.2)

    def keeps_serving(self, address=ADDRESS):
        """For longer than a preemption takes."""
        stays(lambda: self.answerer(address) == self.name, f"{self.name} serves", 3, 0.3)


def instance(name, vrid, address):
    """The lines of an instance that prefers alpha."""
    return [f"set vrrp instance {name} interface eth0 vrid {vrid} advertise-interval 50 "
            f"virtual-address {address}/24",
            f"set --member alpha vrrp instance {name} priority 150"]


@contextlib.contextmanager
def director_network(folder):
    """A network for directors, with a client at the switch. All that they run ends with it."""
    with Network(folder) as network:
        network.member_class = Director
        network.switch.ip("address add 192.0.2.200/24 dev switch0")
        try:
            yield network
        finally:
            for member in network.members:
                member.stop_service()
                member.stop()
                Node(member.number, member).kill_keepalived()


@contextlib.contextmanager
def directors(folder, count=2, **options):
    """The members, and a client at the switch."""
    with director_network(folder) as network:
        members = network(count, **options)
        if options.get("joined", True):
            in_sync(*members)
        yield members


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


def refusal(member, *words):
    done = member.noria(*words)
    assert done.status == 1, done
    return " ".join(done.err.split())


def set_forwarding(member, value):
    subprocess.run([*member.node.prefix, "sysctl", "-qw", f"net.ipv4.ip_forward={value}"],
                   check=True)


@pytest.fixture(name="gateways")
def fixture_gateways(tmp_path):
    """Two directors in front of a real server of nat."""
    with directors(tmp_path, null=False, links=2) as (alpha, bravo):
        real = Namespaces("real")
        alpha.switch.ip(f"link add real type veth peer name eth0 netns {real.holder.pid}",
                        "link set real master switch1 up")
        real.ip("address add 198.51.100.21/24 dev eth0", "link set eth0 up",
                "route add default via 198.51.100.100")
        with subprocess.Popen([*real.prefix, "/usr/bin/python3", "-Sc", SERVICES]) as service:
            yield alpha, bravo
            service.kill()
        real.end()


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
    shell(member.node, "sysctl -w net.ipv4.ip_forward=0")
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
