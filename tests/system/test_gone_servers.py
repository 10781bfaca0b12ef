"""Clients of a real server that is gone are served by another one, also if they keep their port.

Syslog and DNS clients send everything from one port, so to the kernel they are one connection,
which their own datagrams keep alive.
"""

import subprocess
import threading
import time

import pytest

from director import director, directors
from health import check, health
from kit.steering import act
from kit.traffic import CLEANUP, set_up_network
from netconf import real, server, servers, wait_for

pytestmark = [pytest.mark.kernel, pytest.mark.engine("IPVS")]

SOON = 30  # seconds; until a client has been dropped for good it is 300
TIMES = "<delay-loop>0.2</delay-loop><timeout>5</timeout><retry>0</retry><warmup>0</warmup>"
BLUE = """
ip netns add blue; ip link add to-blue type veth peer name eth0 netns blue
ip link set to-blue master inside up; ip -n blue link set lo up; ip -n blue link set eth0 up
ip -n blue addr add 198.51.100.5/24 dev eth0; ip -n blue addr add 192.0.2.80/32 dev lo
"""
IPV6 = """
ip addr add fd00:1::1/64 dev inside nodad; ip addr add fd00:2::80/128 dev lo nodad
for n in 1 2; do
  ip -n web$n addr add fd00:1::1$n/64 dev eth0 nodad; ip -n web$n route add default via fd00:1::1
  ip -n web$n addr add 192.0.2.80/32 dev lo
done
"""

# Tells of each datagram that holds "line", however it comes: as it is, or in a tunnel (protocol 4).
SERVE = """
import select, socket
plain = socket.socket(socket.AF_INET6, socket.SOCK_DGRAM)
plain.bind(("::", 514))
tunnel = socket.socket(socket.AF_INET, socket.SOCK_RAW, 4)
print("ready", flush=True)
while True:
    for one in select.select([plain, tunnel], [], [])[0]:
        if b"line" in one.recv(2000):
            print("line", flush=True)
"""

SEND = """
import socket, sys, time
family = socket.AF_INET6 if ":" in sys.argv[1] else socket.AF_INET
with socket.socket(family, socket.SOCK_DGRAM) as s:
    s.setsockopt(socket.SOL_SOCKET, socket.SO_MARK, int(sys.argv[2]))
    s.bind((sys.argv[3], int(sys.argv[4])))
    while True:
        try:
            s.sendto(b"line", (sys.argv[1], 514))
        except OSError:
            pass  # it is told that a datagram of before was refused
        time.sleep(0.05)
"""


class Receiver:
    """The server in a namespace; last is when it last got a line."""

    def __init__(self, number):
        self.number, self.last = number, 0
        self.process = subprocess.Popen(["ip", "netns", "exec", f"web{number}", "/usr/bin/python3",
                                         "-c", SERVE], stdout=subprocess.PIPE, text=True)
        assert self.process.stdout.readline() == "ready\n"
        threading.Thread(target=self.read, daemon=True).start()

    def read(self):
        for _ in self.process.stdout:
            self.last = time.monotonic()

    def address(self, family):
        return f"198.51.100.1{self.number}" if family == 4 else f"fd00:1::1{self.number}"


@pytest.fixture(name="receivers", scope="module")
def fixture_receivers():
    set_up_network()
    subprocess.run(["sh", "-e", "-c", IPV6 + BLUE], check=True)
    receivers = [Receiver(1), Receiver(2)]
    yield receivers
    for receiver in receivers:
        receiver.process.kill()
        receiver.process.wait(10)
    subprocess.run(["sh", "-c", "ip link del to-blue; ip netns del blue; "
                    "ip addr del fd00:2::80/128 dev lo;" + CLEANUP], check=True)


class Pool:
    """A virtual server for datagrams, whose real servers are up as files say."""

    def __init__(self, session, folder, family, content):
        self.session, self.folder, self.family, self.content = session, folder, family, content

    def judge(self, receiver, up):
        path = self.folder / str(receiver.number)
        path.with_suffix(".new").write_text("0\n" if up else "1\n")
        path.with_suffix(".new").rename(path)

    def real(self, receiver, **options):
        path = self.folder / str(receiver.number)
        return real(receiver.address(self.family), 514, "" if options else health(
            check("file", f"<file><path>{path}</path></file>")), **options)

    def configure(self, receivers, on_failure="remove"):
        self.session.set(servers(server("log", self.content + health(
            f"{TIMES}<on-failure>{on_failure}</on-failure>") + "".join(map(self.real, receivers)))))

    def wait_for_both(self):
        path = "virtual-servers/virtual-server/real-server/oper-status"
        wait_for(lambda: self.session.get(path) == ["active"] * 2, "both real servers to be in use")

    def delete(self, receiver):
        self.session.set(servers(server("log", self.real(receiver, operation="delete"))))

    def act(self, action, receiver):
        act(self.session, action, receiver.address(self.family), port=514, name="log")


def who_gets_lines(receivers):
    """The one; the other had its last line before."""
    begin = time.monotonic()
    wait_for(lambda: any(one.last > begin for one in receivers), "a line")
    time.sleep(0.3)  # some lines more
    return sorted(receivers, key=lambda one: -one.last)


def leaves(receivers, way):
    """The real server that has the client leaves in some way; the other one must get it."""
    used, other = who_gets_lines(receivers)
    begin = time.monotonic()
    way(used)
    wait_for(lambda: other.last > begin, f"{other.number} to get the client of {used.number}", SOON)
    return used


ADDRESS = ("<protocol>udp</protocol><address>192.0.2.80</address><port>514</port>"
           "<scheduler>rr</scheduler>")
PERSISTENCE = "<persistence><timeout>300</timeout></persistence>"
KINDS = {
    "nat": ADDRESS,
    "dr": ADDRESS + "<forwarding-method>dr</forwarding-method>",
    "tun": ADDRESS + "<forwarding-method>tun</forwarding-method>",
    "ipv6": ADDRESS.replace("192.0.2.80", "fd00:2::80"),
    "persistent": ADDRESS + PERSISTENCE,
    "one-packet": ADDRESS + PERSISTENCE + "<one-packet>true</one-packet>",
    "mark": "<firewall-mark>7</firewall-mark><scheduler>rr</scheduler>",
    "namespace": "<director>blue</director>" + ADDRESS,
}


@pytest.mark.parametrize("kind", KINDS)
def test_a_client_that_keeps_its_port_is_served_on(receivers, ipvs, daemon, session, tmp_path,
                                                   kind):
    pool = Pool(session, tmp_path, 6 if kind == "ipv6" else 4, KINDS[kind])
    for receiver in receivers:
        pool.judge(receiver, True)
    if kind == "namespace":
        session.set(directors(director("blue", "blue")))
    pool.configure(receivers)
    source = {"ipv6": "fd00:1::1", "namespace": "198.51.100.5"}.get(kind, "198.51.100.1")
    client = subprocess.Popen(
        [*(["ip", "netns", "exec", "blue"] if kind == "namespace" else []),
         "/usr/bin/python3", "-c", SEND,
         "fd00:2::80" if kind == "ipv6" else "192.0.2.80", "7" if kind == "mark" else "0", source,
         str(5000 + [*KINDS].index(kind))])
    try:
        back = leaves(receivers, lambda used: pool.judge(used, False))
        pool.judge(back, True)
        pool.configure(receivers, "inhibit")
        pool.wait_for_both()
        back = leaves(receivers, lambda used: pool.judge(used, False))
        pool.judge(back, True)
        pool.wait_for_both()
        back = leaves(receivers, pool.delete)
        pool.configure(receivers)
        pool.wait_for_both()
        leaves(receivers, lambda used: pool.act("force-down", used))
    finally:
        client.kill()
        client.wait(10)
