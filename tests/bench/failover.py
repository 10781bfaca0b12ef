"""Fail-over: how long an address is without a director, beside keepalived alone.

Two pairs of nodes, namespaces on this machine: one pair is configured through the agents, in the
other keepalived runs alone, with the same timers. A client asks every millisecond. What is measured
is from the loss of the master to the first reply of the other node, once by the death of its
keepalived and once by that of its link. The loss comes just after an advertisement, so that chance
has no part in the time. What each master advertises is read back from the wire, so that both pairs
are known to have the same timers, priorities and addresses.

Then one of 200 instances is changed, from the request until the address that it got is there: by
edit-config and commit in a session that is open, and in keepalived's own file, which is written and
reloaded. A commit has keepalived try what changes before it is told, so what it is held against is
an operator who does the same: keepalived -t, then SIGHUP. Beside it there are keepalived's own way to
test a file, reload_check_config, and a reload of whatever is in it.
The last line is 'ratio R': the agent's time of a fail-over, over keepalived's.
"""

import contextlib
import ctypes
import functools
import itertools
import os
import pathlib
import select
import signal
import socket
import statistics
import struct
import subprocess
import sys
import tempfile
import threading
import time

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import Daemon  # noqa: E402
from netconf import wait_for  # noqa: E402
from pairs import PAIRS, Ratio, conclude, in_turn, show, spread  # noqa: E402
from scale import scaled  # noqa: E402
from vrrp import Node, instance, run, vrrp  # noqa: E402

PORT = 7000
INTERVAL = 0.001  # seconds between requests
AFTER = 0.2  # seconds that requests go on after the first reply of the other
INSTANCES = scaled(200, 3)
PAUSE = 0.8  # seconds between changes: the agent asks for an account half a second after one
CHANGE_LIMIT = 60  # seconds that a change may take
LOSSES = ("death", "link")
IP_FREEBIND = 15
CLONE_NEWNET = 0x40000000
VRRP_PROTOCOL, VRRP_GROUP = 112, "224.0.0.18"

# Answers for an address that the node may not have yet: the request, and which node this is.
ECHO = f"""
import socket, sys
s = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
s.setsockopt(socket.IPPROTO_IP, {IP_FREEBIND}, 1)
s.bind((sys.argv[1], {PORT}))
while True:
    data, client = s.recvfrom(64)
    try:
        s.sendto(data + sys.argv[2].encode(), client)
    except OSError:
        pass  # the address has just gone
"""


def keepalived_instance(name, priority, interval, vrid, addresses):
    lines = "".join(f"  {a}/24\n" for a in addresses)
    return (f"vrrp_instance {name} {{\n state BACKUP\n version 3\n interface eth0\n"
            f" virtual_router_id {vrid}\n priority {priority}\n advert_int {interval / 100}\n"
            f" virtual_ipaddress {{\n{lines} }}\n}}\n")


class Bare:
    """keepalived alone, as a node's daemon."""

    keepalived, kill_keepalived = Daemon.keepalived, Daemon.kill_keepalived

    def __init__(self, folder, node):
        self.folder, self.node = pathlib.Path(folder), node
        self.folder.mkdir()
        self.run = self.folder / "run"
        (self.run / "vrrp").mkdir(parents=True)
        self.config = self.folder / "keepalived.conf"
        self.process = None

    def start(self):
        files = self.run / "vrrp"
        for file in files.iterdir():
            file.unlink()  # of one that was killed, whose identifier may be in use again
        self.process = subprocess.Popen(
            ["ip", "netns", "exec", self.node, "keepalived", "-n", "-D", "-P", "-f", self.config,
             "-p", files / "keepalived.pid", "-r", files / "vrrp.pid"],
            stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        return self

    def stop(self):
        if self.process.poll() is None:
            self.process.terminate()
        self.process.wait(30)


class Pair:
    """Two nodes and their clients' side, which is a bridge; the first node is the master."""

    def __init__(self, name, folder, number):
        self.name = name
        self.subnet = f"10.9.{number}"
        self.address = f"{self.subnet}.1"
        self.bridge = f"fo{number}-{os.getpid()}"
        self.instances = []  # of each node, as for set()
        self.folder = folder
        run("ip", "link", "add", self.bridge, "type", "bridge")
        run("ip", "addr", "add", f"{self.subnet}.254/24", "dev", self.bridge)
        run("ip", "link", "set", self.bridge, "up")
        self.nodes = [self.add_node(number, which) for which in (1, 2)]
        self.echoes = [subprocess.Popen(["ip", "netns", "exec", node.name, "/usr/bin/python3", "-c",
                                         ECHO, self.address, str(which)])
                       for which, node in enumerate(self.nodes, 1)]

    def add_node(self, number, which):
        node = Node(f"{number}{which}", None)
        node.port = f"fo{number}{which}-{os.getpid()}"
        run("ip", "netns", "add", node.name)
        run("ip", "link", "add", node.port, "type", "veth", "peer", "name", "eth0", "netns",
            node.name)
        run("ip", "link", "set", node.port, "master", self.bridge, "up")
        for command in (["link", "set", "lo", "up"], ["link", "set", "eth0", "up"],
                        ["addr", "add", f"{self.subnet}.{10 + which}/24", "dev", "eth0"]):
            run("ip", "-n", node.name, *command)
        node.daemon = self.daemon(node, which)
        return node

    def set(self, node, instances):
        """Configure instances, each (name, priority, interval, vrid, addresses)."""
        raise NotImplementedError

    def changer(self, node):
        """A context of what changes one instance and leaves the others as they are."""
        raise NotImplementedError

    def daemon(self, node, which):
        """What runs in a node."""
        raise NotImplementedError

    def mend(self, how):
        """Undo a loss, and wait until the first node is the master again."""
        first = self.nodes[0]
        if how == "link":
            run("ip", "link", "set", first.port, "up")
        else:
            first.daemon.stop()
            first.daemon.start()
        self.wait()

    def wait(self):
        wait_for(lambda: self.nodes[0].holds(self.address) and not
                 self.nodes[1].holds(self.address), f"{self.name}: the election")

    def close(self):
        for process in self.echoes:
            process.kill()
            process.wait()
        for node in self.nodes:
            node.daemon.stop()
            node.kill_keepalived()
            run("ip", "netns", "del", node.name)
        run("ip", "link", "del", self.bridge)


class AgentPair(Pair):
    def daemon(self, node, which):
        folder = self.folder / f"{self.name}{which}"
        folder.mkdir()
        return Daemon(folder, null="all", prefix=["ip", "netns", "exec", node.name]).start()

    @staticmethod
    def element(name, priority, interval, vrid, addresses):
        more = "".join(f"<virtual-address><address>{a}</address><prefix-length>24</prefix-length>"
                       "</virtual-address>" for a in addresses[1:])
        text = instance(name, priority, more, vrid, addresses[0], interval=interval)
        replaced = text.replace("<instance>", '<instance nc:operation="replace">')
        assert replaced != text, "an instance is replaced as a whole"
        return replaced

    def set(self, node, instances):
        with node.daemon.session() as session:
            session.set(vrrp("".join(self.element(*one) for one in instances)))

    @contextlib.contextmanager
    def changer(self, node):
        with node.daemon.session() as session:
            yield lambda others, changed: session.set(vrrp(self.element(*changed)))


class BarePair(Pair):
    def daemon(self, node, which):
        return Bare(self.folder / f"{self.name}{which}", node.name)

    checked = False  # whether keepalived tests a file before it takes it
    tested = False  # whether an operator does

    def set(self, node, instances):
        text = "global_defs {\n reload_check_config\n}\n" if self.checked else ""
        text += "".join(keepalived_instance(*one) for one in instances)
        node.daemon.config.write_text(text)
        if self.tested:
            run_within(node, "keepalived", "-t", "-P", "-f", str(node.daemon.config))
        if not node.daemon.process:
            node.daemon.start()
        else:
            os.kill(node.keepalived(), signal.SIGHUP)

    @contextlib.contextmanager
    def changer(self, node):
        yield lambda others, changed: self.set(node, [*others, changed])


def run_within(node, *command):
    """Run a command in a node, with as little beside it as can be."""
    libc = ctypes.CDLL(None, use_errno=True)
    with (open("/proc/self/ns/net", "rb") as here,
          open(f"/run/netns/{node.name}", "rb") as there):
        assert libc.setns(there.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
        process = os.posix_spawnp(command[0], command, os.environ)
        assert libc.setns(here.fileno(), CLONE_NEWNET) == 0, os.strerror(ctypes.get_errno())
    _, status = os.waitpid(process, 0)
    assert status == 0, f"{command}: status {status}"


def listener(bridge, subnet):
    """Hears the pair's advertisements."""
    raw = socket.socket(socket.AF_INET, socket.SOCK_RAW, VRRP_PROTOCOL)
    raw.setsockopt(socket.SOL_SOCKET, socket.SO_BINDTODEVICE, bridge.encode())
    raw.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP,
                   socket.inet_aton(VRRP_GROUP) + socket.inet_aton(f"{subnet}.254"))
    return raw


def advertisement(packet):
    """(virtual router, priority, centiseconds between two, addresses) of VRRP's version 3."""
    body = packet[4 * (packet[0] & 15):]  # behind the header of IPv4
    kind, vrid, priority, count, interval = struct.unpack("!BBBBH", body[:6])
    assert kind == 0x31, f"an advertisement of version 3, not {body[:8].hex()}"
    return vrid, priority, interval & 0xfff, [
        socket.inet_ntoa(body[at:at + 4]) for at in range(8, 8 + 4 * count, 4)]


def check_advertised(pair, instances):
    """Fail unless the wire carries what the instances, as for Pair.set(), were to be."""
    missing = {vrid: (vrid, priority, interval, addresses)
               for _, priority, interval, vrid, addresses in instances}
    end = time.monotonic() + 30
    heard = {}
    with listener(pair.bridge, pair.subnet) as advertisements:
        while missing:
            ready, _, _ = select.select([advertisements], [], [], max(end - time.monotonic(), 0))
            assert ready, (f"{pair.name} was to advertise {next(iter(missing.values()))}, but does "
                           f"{heard.get(next(iter(missing)), 'not')}")
            said = advertisement(advertisements.recv(2048))
            heard[said[0]] = said
            if said == missing.get(said[0]):
                del missing[said[0]]


class Client:
    """Asks every millisecond, and notes who answered what and when."""

    def __init__(self, address):
        self.socket = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.socket.setblocking(False)
        self.address = address
        self.sent = 0
        self.answered = set()
        self.due = time.monotonic()

    def turn(self):
        """Until the next request is due, and send it. Returns whether the second node answered."""
        other = False
        while True:
            left = self.due - time.monotonic()
            ready, _, _ = select.select([self.socket], [], [], max(left, 0))
            if not ready:
                break
            data, _ = self.socket.recvfrom(64)
            self.answered.add(struct.unpack("!I", data[:4])[0])
            other = other or data[4:] == b"2"
            if other:
                return True
        self.due = max(self.due + INTERVAL, time.monotonic() - INTERVAL)
        try:
            self.socket.sendto(struct.pack("!I", self.sent), (self.address, PORT))
        except OSError:
            pass  # nobody is known to have the address: a request that is lost
        self.sent += 1
        return other


def lose(node, how):
    if how == "death":
        node.kill_keepalived()
    else:
        run("ip", "link", "set", node.port, "down")


def fail_over(pair, how):
    """Seconds from the loss to the first reply of the other node, and requests lost."""
    client, advertisements = Client(pair.address), listener(pair.bridge, pair.subnet)
    end = time.monotonic() + 0.2
    while time.monotonic() < end:
        assert not client.turn(), "the second node is not the master"
    advertisements.setblocking(False)
    while True:  # what has been waiting is old
        try:
            advertisements.recv(256)
        except BlockingIOError:
            break
    while not select.select([advertisements], [], [], 0)[0]:
        client.turn()
    lost_at = time.monotonic()
    lose(pair.nodes[0], how)
    while not client.turn():
        assert time.monotonic() < lost_at + 20, f"{pair.name}: nobody took over"
    took = time.monotonic() - lost_at
    end = time.monotonic() + AFTER
    while time.monotonic() < end:
        client.turn()
    client.turn()
    check_advertised(pair, pair.instances[1])
    # The last requests may still be under way.
    lost = sum(1 for number in range(client.sent - 20) if number not in client.answered)
    return took, lost


def lose_and_mend(pair, how):
    found = fail_over(pair, how)
    pair.mend(how)
    return found


def fail_overs(pairs):
    """The times of each pair, of both kinds of loss."""
    took = {pair.name: [] for pair in pairs}
    for how in LOSSES:
        found = in_turn({pair.name: functools.partial(lose_and_mend, pair, how) for pair in pairs})
        for name, results in found.items():
            times, lost = zip(*results)
            took[name] += times
            print(f"failover: {name:10} {how:5} {spread(times)}, {statistics.median(lost):.0f} "
                  "requests lost of one a millisecond", flush=True)
    return took


def many(subnet):
    """All instances but the one that is changed."""
    numbers = [n for n in range(1, INSTANCES + 1) if n != 51]
    return [(f"i{n}", 100, 100, n, [f"{subnet}.{n + 20}"]) for n in numbers]


def change(pair, address):
    """Seconds until a second address that the last instance gets is there."""
    node = pair.nodes[0]
    others = many(pair.subnet)
    assert not node.holds(address), f"{pair.name}: {address} is there before it is asked for"
    told = subprocess.Popen(["ip", "-n", node.name, "-o", "monitor", "address"],
                            stdout=subprocess.PIPE, text=True)
    limit = threading.Timer(CHANGE_LIMIT, told.kill)
    limit.start()
    try:
        with pair.changer(node) as make:
            time.sleep(PAUSE)  # until it listens, and the last reload is over
            start = time.monotonic()
            make(others, ("web", 150, 100, 51, [pair.address, address]))
            for line in told.stdout:
                if f"inet {address}/" in line and "Deleted" not in line:
                    return time.monotonic() - start
        raise AssertionError(f"{pair.name}: {address} was not there after {CHANGE_LIMIT} s")
    finally:
        limit.cancel()
        told.kill()
        told.wait()


def changes(pairs):
    """The times that a change of one instance of many takes, by who does it how."""
    ours, bare = pairs
    kinds = (("noriad", ours, False, False), ("keepalived -t, SIGHUP", bare, False, True),
             ("reload_check_config", bare, True, False), ("SIGHUP alone", bare, False, False))
    for pair in pairs:
        web = ("web", 150, 100, 51, [pair.address])
        pair.set(pair.nodes[0], [*many(pair.subnet), web])
        last = many(pair.subnet)[-1][4][0]
        wait_for(lambda: pair.nodes[0].holds(last) and pair.nodes[0].holds(pair.address),
                 f"{pair.name}: {INSTANCES} masters", 60)
        check_advertised(pair, [*many(pair.subnet), web])

    def measure(pair, checked, tested, hosts):
        # A reload goes by the file that was read before: let it know.
        if pair is bare and pair.checked != checked:
            pair.checked = checked
            change(pair, f"{pair.subnet}.{252 - checked}")
        bare.tested = tested
        seconds = change(pair, f"{pair.subnet}.{next(hosts)}")
        bare.tested = False
        return seconds

    took = in_turn({name: functools.partial(measure, *kind, itertools.cycle((host, host + 1)))
                    for host, (name, *kind) in zip(itertools.count(228, 2), kinds)}, PAIRS, 1)
    for name, times in took.items():
        print(f"failover: {name:21} one of {INSTANCES} instances changed in {spread(times)}")
    return took


def main():
    with tempfile.TemporaryDirectory() as folder:
        pairs = []
        try:
            for number, kind, name in ((1, AgentPair, "noriad"), (2, BarePair, "keepalived")):
                pairs.append(kind(name, pathlib.Path(folder), number))
                pair = pairs[-1]
                pair.instances = [[("web", priority, 10, 51, [pair.address])]
                                  for priority in (150, 100)]
                for node, instances in zip(pair.nodes, pair.instances):
                    pair.set(node, instances)
                pair.wait()
                check_advertised(pair, pair.instances[0])
            took = fail_overs(pairs)
            changed = changes(pairs)
        finally:
            for pair in pairs:
                pair.close()
    mine = changed.pop("noriad")
    for name, theirs in changed.items():
        show(f"failover: change of one of {INSTANCES} instances, over {name}", Ratio(mine, theirs),
             1.1 if "-t" in name else None)
    conclude("failover: over keepalived", Ratio(took["noriad"], took["keepalived"]))


if __name__ == "__main__":
    main()
