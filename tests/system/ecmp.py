"""Directors behind a router with ECMP, as docs/ecmp.md sets them up; for tests, demo and benchmark.

    client 198.51.100.2 ── router 192.0.2.254 ──┬── directors 192.0.2.1, .2, ...
                                                └── real servers 192.0.2.101, .102, ...

Each is a network namespace of one kernel with IPVS. The router and the directors run bird2.
"""

import contextlib
import itertools
import re
import select
import socket
import struct
import subprocess
import textwrap
import threading
import time

from daemon import SOURCE
from kit.hosts import Host, socket_in
from kit.networks import Network
from manual import real_server_commands
from netconf import wait_for

ADDRESS, ROUTER = "203.0.113.80", "192.0.2.254"
ADDRESS_SIX = "2001:db8:2::80"
LARGE = 8000  # bytes of the reply to the message "L"
REALS = ("192.0.2.101", "192.0.2.102", "192.0.2.103")
IP_FREEBIND = 15

ROUTER_CONF = """
router id 192.0.2.254;
protocol device {}
protocol kernel { merge paths; ipv4 { export all; }; }
protocol kernel { merge paths; ipv6 { export all; }; }
template bgp director { local as 64512; connect delay time 1; connect retry time 1;
                        error wait time 1, 1; }
"""
PEER_CONF = """
protocol bgp from director { neighbor 192.0.2.N as 64513; ipv4 { import all; export none; }; }
protocol bgp from director { neighbor 2001:db8::N as 64513; ipv6 { import all; export none; }; }
"""


def manual(beginning):
    """The block of docs/ecmp.md that begins with a text."""
    blocks = re.findall(r"(?:^    .*\n)+", (SOURCE / "docs" / "ecmp.md").read_text(), re.M)
    return next(block for block in map(textwrap.dedent, blocks) if block.startswith(beginning))


def recipe_of(director, beginning="router id"):
    """The manual's file of a routing daemon, with the director's own router ID.

    A guest whose host is busy needs a longer hold time.
    """
    text = manual(beginning).replace("hold time 6;", "hold time 240;")
    text = text.replace("timers 2 6", "timers 80 240")
    return re.sub(r"(router.id) 192\.0\.2\.11", rf"\1 {director.address}", text)


def with_bfd(configuration):
    """Slow enough for a guest whose host is busy."""
    return ('protocol bfd { interface "*" { interval 300 ms; multiplier 5; }; }\n'
            + re.sub(r"(local as \d+;)", r"\1 bfd on;", configuration))


def with_quick_retry(configuration):
    """The page's bird waits for up to half a minute after a session has failed."""
    return configuration.replace("error wait time 5, 30", "error wait time 1, 1")


def family_of(address):
    return socket.AF_INET6 if ":" in address else socket.AF_INET


def answer(listeners, stop):
    """Answer each message on port 80 of the real servers, until a descriptor can be read."""
    sockets = {one.fileno(): one for one in listeners}
    with select.epoll() as poll:
        for number in (stop, *sockets):
            poll.register(number, select.EPOLLIN)
        while stop not in (ready := dict(poll.poll())):
            for one in map(sockets.get, ready):
                with contextlib.suppress(OSError):
                    if one in listeners:
                        new = one.accept()[0]
                        sockets[new.fileno()] = new
                        poll.register(new, select.EPOLLIN)
                        continue
                    if (asked := one.recv(64)) and one.send(bytes(LARGE if asked == b"L" else 1)):
                        continue
                if one not in listeners:
                    poll.unregister(one)  # a program that is being started may hold a copy
                    sockets.pop(one.fileno()).close()
    for one in sockets.values():
        one.close()


class Site(contextlib.ExitStack):
    """The network, with agents that are not configured yet. Use it as a context manager."""

    def __init__(self, folder, count, bfd=False):
        super().__init__()
        self.folder, self.count, self.bfd = folder, count, bfd
        self.daemons = {}  # routing daemons by the name of their node
        self.ports = itertools.count(20000)

    def __enter__(self):
        subprocess.run(["modprobe", "-a", "ip_vs", "ip_vs_mh", "veth", "bridge"], check=False)
        with contextlib.ExitStack() as failure:
            failure.push(self)
            self.network = self.enter_context(Network(self.folder))
            self.make_router()
            self.make_reals()
            self.directors = self.network(self.count, joined=False, null=False)
            for one in self.directors:
                one.node.ip(f"address add 2001:db8::{one.number}/64 dev eth0 nodad",
                            f"route add default via {ROUTER}")
                self.start_director_bird(one)
            self.start_bird("router", self.router, ROUTER_CONF + "".join(
                PEER_CONF.replace("N ", f"{one.number} ") for one in self.directors))
            failure.pop_all()
        return self

    def add_node(self, name, address=None):
        if address:
            return self.network.switch.add_host(name, address)
        node = Host(name)
        self.callback(node.end)
        return node

    def make_router(self):
        self.router, self.client = self.add_node("router", ROUTER), self.add_node("client")
        self.router.ip(f"link add out up type veth peer name eth0 netns {self.client.holder.pid}",
                       "address add 198.51.100.1/24 dev out",
                       "address add 2001:db8::254/64 dev eth0 nodad")
        self.client.ip("link set eth0 up", "address add 198.51.100.2/24 dev eth0",
                       "route add default via 198.51.100.1")
        self.router.shell("sysctl -w net.ipv4.ip_forward=1 net.ipv4.fib_multipath_hash_policy=1 "
                          "net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.eth0.rp_filter=0 "
                          "net.ipv6.conf.all.forwarding=1 net.ipv6.fib_multipath_hash_policy=1")
        # The client has further addresses, which are behind a smaller MTU.
        self.router.ip("address add 2001:db8:8::1/64 dev out nodad",
                       "route add 198.18.0.0/16 via 198.51.100.2 mtu lock 1400",
                       "route add 2001:db8:9::/64 via 2001:db8:8::2 mtu lock 1400")
        self.client.ip("link set lo up", "address add 2001:db8:8::2/64 dev eth0 nodad",
                       "route add ::/0 via 2001:db8:8::1", "route add local 198.18.0.0/16 dev lo",
                       "route add local 2001:db8:9::/64 dev lo")

    def make_reals(self):
        listeners, self.reals = [], []
        for number, address in enumerate(REALS):
            node = self.add_node(f"web{number}", address)
            self.reals.append(node)
            node.shell("\n".join([*real_server_commands(ADDRESS),
                                  f"ip route add default via {ROUTER}"]))
            node.ip(f"address add 2001:db8::{101 + number}/64 dev eth0 nodad",
                    f"address add {ADDRESS_SIX} dev lo", "route add ::/0 via 2001:db8::254")
            listeners.append(socket_in(node, socket.AF_INET6))
            listeners[-1].bind(("", 80))
            listeners[-1].listen(512)
        stop, stopper = socket.socketpair()
        thread = threading.Thread(target=answer, args=(listeners, stop.fileno()), daemon=True)
        thread.start()
        self.enter_context(stop)
        self.callback(thread.join)
        self.enter_context(stopper)

    def start_daemon(self, name, node, *command):
        with open(self.folder / f"{name}.log", "ab") as log:
            process = subprocess.Popen([*node.prefix, *map(str, command)], stdout=log, stderr=log,
                                       stdin=subprocess.DEVNULL)
        self.daemons.setdefault(name, []).append(process)
        self.callback(self.kill_daemons, name)

    def kill_daemons(self, name):
        for process in self.daemons.pop(name, []):
            process.kill()
            process.wait()

    def start_bird(self, name, node, configuration):
        path = self.folder / f"{name}.conf"
        path.write_text(with_bfd(configuration) if self.bfd else configuration)
        self.start_daemon(name, node, "bird", "-f", "-c", path, "-s", self.folder / f"{name}.ctl")

    def start_director_bird(self, director):
        self.start_bird(director.name, director.node, with_quick_retry(recipe_of(director)))

    @contextlib.contextmanager
    def second_router(self):
        """Gives the line that a director's bird needs for it. No client is behind that router."""
        node = self.add_node("second", "192.0.2.253")
        self.start_bird("second", node, ROUTER_CONF.replace(".254", ".253") + "".join(
            PEER_CONF.splitlines()[1].replace("N ", f"{one.number} ") for one in self.directors))
        yield ("protocol bgp from uplink { neighbor 192.0.2.253 as 64512; "
               "ipv4 { import none; export all; }; }\n")
        self.kill_daemons("second")
        self.network.switch.ip("link del to-second")

    @contextlib.contextmanager
    def without_sessions(self, *names, router="router"):
        """A router ends some sessions. Each director has one for each family, in their order."""
        def order(verb):
            for name in names:
                subprocess.run(["birdc", "-s", self.folder / f"{router}.ctl", verb, name],
                               check=True, stdout=subprocess.DEVNULL)
        order("disable")
        try:
            yield
        finally:
            order("enable")

    def configuration(self, timers="delay-loop 1 timeout 30"):
        """The manual's lines for 'noria configure', with all real servers and quicker checks."""
        return manual("noria set virtual-server web address").replace("noria ", "").replace(
            "commit", f"set virtual-server web real-server {REALS[2]}:80\n"
            f"set virtual-server web health {timers}\ncommit")

    def configuration_six(self, timers="delay-loop 1 timeout 30"):
        """The same for the virtual server web6, with IPv6."""
        text = self.configuration(timers).replace(" web ", " web6 ")
        return re.sub(r"192\.0\.2\.(\d+)", r"[2001:db8::\1]", text).replace(
            ADDRESS, f"[{ADDRESS_SIX}]")

    def hops(self, address=ADDRESS):
        """The names of the directors to which the router's kernel sends an address's packets."""
        text = self.router.shell(f"ip -{6 if ':' in address else 4} route show {address}")
        numbers = {int(number) for number in re.findall(r"via \S*[.:](\d+) ", text)}
        return {one.name for one in self.directors if one.number in numbers}

    def wait_for_hops(self, *directors, address=ADDRESS):
        names = {one.name for one in directors}
        wait_for(lambda: self.hops(address) == names, f"the router to use {sorted(names)}", 90)

    def connect(self, count, address=ADDRESS):
        """Open connections of the client to the virtual server."""
        made = []
        for port in itertools.islice(self.ports, count):
            one = self.enter_context(socket_in(self.client, family_of(address)))
            one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            one.settimeout(60)
            one.bind(("", port))
            one.connect((address, 80))
            made.append(one)
        return made

    def count_stalled(self, count, address=ADDRESS, seconds=30):
        """Have clients behind the smaller MTU ask for a large reply; count those that lack it.

        Each has a new address, of which no real server knows the MTU yet.
        """
        whole = 0
        for number in itertools.islice(self.ports, count):
            with socket_in(self.client, family_of(address)) as one, contextlib.suppress(OSError):
                one.setsockopt(socket.IPPROTO_IP, IP_FREEBIND, 1)
                one.settimeout(seconds)
                one.bind((f"2001:db8:9::{number:x}" if ":" in address else
                          f"198.18.{number >> 8}.{number & 255}", 0))
                one.connect((address, 80))
                one.send(b"L")
                with one.makefile("rb") as reply:
                    whole += len(reply.read(LARGE)) == LARGE
        return count - whole


def count_lost(connections, seconds=30):
    """Send a message on each connection, and count those that get no answer."""
    waiting, answered, end = {}, 0, time.monotonic() + seconds
    with select.epoll() as poll:
        for one in connections:
            with contextlib.suppress(OSError):
                one.send(b"?")
                waiting[one.fileno()] = one
                poll.register(one, select.EPOLLIN)
        while waiting and time.monotonic() < end:
            for number, _ in poll.poll(1):
                poll.unregister(number)
                with contextlib.suppress(OSError):
                    answered += bool(waiting.pop(number).recv(64))
    return len(connections) - answered


@contextlib.contextmanager
def talking(connections, pause=0.1, seconds=30):
    """Keep asking on all connections. Gives a list, which gets the losses of each round."""
    losses, done = [], threading.Event()

    def talk():
        while not done.wait(pause):
            losses.append(count_lost(connections, seconds))
    talker = threading.Thread(target=talk)
    talker.start()
    try:
        yield losses
    finally:
        done.set()
        talker.join()
    losses.append(count_lost(connections, seconds))


def warnings_of_move(director):
    """What a dry run of a maintenance says about routes."""
    with director.session() as session:
        reply = session.rpc('<begin-maintenance xmlns="urn:noria:yang:noria-device-group">'
                            "<dry-run>true</dry-run></begin-maintenance>")
    assert "rpc-error" not in reply, reply
    return "\n".join(re.findall(r"The move takes the last route[^<]*", reply))


def set_reachable(director, reachable, reals=REALS):
    """Cut a director off from real servers, or end that."""
    director.node.ip(*(f"route {'del' if reachable else 'add'} unreachable {one}" for one in reals))


def carried(director, connections):
    """How many of some connections a director has an entry of."""
    ports = {f"{one.getsockname()[1]:04X}" for one in connections}
    with open(f"/proc/{director.node.holder.pid}/net/ip_vs_conn", encoding="ascii") as table:
        return len(ports & {line.split()[2] for line in table})
