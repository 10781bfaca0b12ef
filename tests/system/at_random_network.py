"""The network of test_servers_at_random.py: a director between its clients and its servers.

Each of the three has a namespace. The servers and the clients are sockets of the test's own thread,
so a server answers while a client waits for it. The kernel alone completes a check's handshake.
"""

import contextlib
import errno
import ipaddress
import itertools
import selectors
import socket
import struct
import subprocess
import time

from kit.hosts import entered

CLIENTS, DIRECTOR, SERVERS = NAMESPACES = ("random-clients", "random-director", "random-servers")
VIP = "192.0.2.80"
FLOW_PORT = 4000  # A UDP client keeps its port, so its address names its flow.
SILENCE = 20  # seconds. A refusal or a reset comes at once, so only a fault takes this long.

# Each refusal is an ICMP error, which the kernel would limit to one a second.
SETUP = f"""
ip -n {DIRECTOR} link add outside type veth peer name eth0 netns {CLIENTS}
ip -n {DIRECTOR} link add inside type veth peer name eth0 netns {SERVERS}
ip netns exec {DIRECTOR} sh -ec '
    ip addr add 192.0.2.1/24 dev outside; ip addr add {VIP}/32 dev outside; ip link set outside up
    ip addr add 198.51.100.1/24 dev inside; ip link set inside up
    ip route add 10.0.0.0/8 via 192.0.2.2
    sysctl -qw net.ipv4.ip_forward=1 net.ipv4.icmp_ratemask=0'
ip netns exec {CLIENTS} sh -ec '
    ip addr add 192.0.2.2/24 dev eth0; ip link set eth0 up
    ip route add local 10.0.0.0/8 dev lo'
ip netns exec {SERVERS} sh -ec '
    for host in "$@"; do ip addr add $host/24 dev eth0; done; ip link set eth0 up
    ip route add default via 198.51.100.1
    sysctl -qw net.ipv4.icmp_ratemask=0' - "$@"
"""


def connect_namespaces(hosts):
    subprocess.run(["sh", "-ec", SETUP, "-", *hosts], check=True)


def open_socket(namespace, kind, address, port):
    """A socket that never blocks, and whose end leaves no TIME_WAIT."""
    with entered(namespace):
        made = socket.socket(socket.AF_INET, kind | socket.SOCK_NONBLOCK)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    made.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    made.bind((address, port))
    return made


class Servers:
    """Servers that answer each request, by TCP or UDP, with their host's address."""

    def __init__(self):
        self.selector = selectors.DefaultSelector()
        self.running = set()

    def start(self, host, port):
        listener = open_socket(SERVERS, socket.SOCK_STREAM, host, port)
        listener.listen(4096)
        self.selector.register(listener, selectors.EVENT_READ, (self.accept, host, port))
        self.selector.register(open_socket(SERVERS, socket.SOCK_DGRAM, host, port),
                               selectors.EVENT_READ, (self.answer_datagram, host, port))
        self.running.add((host, port))

    def stop(self, host, port):
        """Reset the server's connections, and refuse its clients and checks from now on."""
        for key in list(self.selector.get_map().values()):
            if key.data[1:] == (host, port):
                self.drop(key.fileobj)
        self.running.remove((host, port))

    def close(self):
        for host, port in list(self.running):
            self.stop(host, port)
        self.selector.close()

    def serve(self):
        """Answer all that has arrived."""
        while ready := self.selector.select(0):
            for key, _ in ready:
                handle, host, port = key.data
                handle(key.fileobj, host, port)

    def drop(self, one):
        self.selector.unregister(one)
        one.close()

    def accept(self, listener, host, port):
        with contextlib.suppress(BlockingIOError, ConnectionError):
            self.selector.register(listener.accept()[0], selectors.EVENT_READ,
                                   (self.answer_stream, host, port))

    def answer_stream(self, connection, host, _port):
        with contextlib.suppress(OSError):
            if connection.recv(100):
                connection.send(host.encode())
                return
        self.drop(connection)

    @staticmethod
    def answer_datagram(one, host, _port):
        one.sendto(host.encode(), one.recvfrom(100)[1])


class Connection:
    """A TCP connection or a UDP flow to the virtual address. `host` is who answered first."""

    def __init__(self, servers, protocol, source, port):
        self.servers, self.source = servers, source
        self.is_udp = protocol == "udp"
        self.socket = (open_socket(CLIENTS, socket.SOCK_DGRAM, source, FLOW_PORT) if self.is_udp
                       else open_socket(CLIENTS, socket.SOCK_STREAM, source, 0))
        self.opened = time.monotonic()
        self.was_accepted = False
        failed = self.socket.connect_ex((VIP, port)) not in (0, errno.EINPROGRESS)
        self.host = None if failed else self.ask()

    def ask(self):
        """The host that answers a request, or None."""
        began, is_sent = time.monotonic(), False
        for attempt in itertools.count():
            is_late = time.monotonic() > began + SILENCE
            try:
                # Only SO_ERROR shows an ICMP error that has arrived during connect().
                if self.socket.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
                    return None
                if not is_sent or (self.is_udp and attempt % 20 == 0):
                    self.socket.send(b"?")
                    is_sent, self.was_accepted = True, not self.is_udp
                self.servers.serve()
                return self.socket.recv(100).decode() or None
            except BlockingIOError:
                if is_late:
                    return None
                time.sleep(0.01)  # until the deadline
            except OSError:
                return None
        raise AssertionError("unreachable")

    def close(self):
        self.socket.close()


class Clients:
    """Opens connections, each from a new address unless a former client returns."""

    def __init__(self, servers):
        self.servers = servers
        self.addresses = map(str, ipaddress.ip_network("10.0.0.0/8").hosts())

    def connect(self, protocol, port, source=None):
        """The table may change between a handshake and its request; the client then tries again."""
        source = source or next(self.addresses)
        made = Connection(self.servers, protocol, source, port)
        if made.was_accepted and not made.host:
            made.close()
            made = Connection(self.servers, protocol, source, port)
        return made
