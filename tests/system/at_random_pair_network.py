"""The network of the plays on a pair: two directors with NAT, their clients and their servers.

A director that boots gets a new namespace, so its kernel has no table and no connection. The
servers are a thread of the test, since they answer checks and stream while a command waits.
"""

import contextlib
import errno
import ipaddress
import select
import selectors
import shutil
import socket
import struct
import threading
import time
import uuid

from at_random_network import open_socket
from kit.hosts import Host, socket_in
from kit.networks import Network
from kit.nodes import ADDRESS, Member
from kit.pairs import GATEWAY
from sync_table import read_lines

ROUTER = "192.0.2.200"  # of the clients, who have the addresses 10.0.0.0/8
PORT = 80  # of each server
SILENCE = 20  # seconds. A refusal or a reset comes at once, so only a fault takes this long.
FIN = 1  # the flag of TCP
TICK = 0.25  # seconds between the packets of a stream

# The lives of a server. One that is STOPPING refuses new clients, and serves its connections.
# One that is WRONG serves all clients, and answers a check by HTTP with an error.
UP, STOPPING, WRONG, OFF = "up", "stopping", "wrong", "off"
IDLE, HALF_CLOSED, FLOW = "idle", "half-closed", "UDP"
RESET, SILENT = "a reset", "silence"

NEW_BOOT_ID = 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"'


def decode(address):
    """An address of /proc/net."""
    return str(ipaddress.ip_address(int(address, 16)))


class Director(Member):
    """A member that can lose its power, and boot."""

    def __init__(self, *arguments, **options):
        super().__init__(*arguments, **options)
        self.prepare_kernel()

    def prepare_kernel(self):
        self.node.shell("".join(f"ip link set eth{link} address 02:00:00:00:0{link}:0{self.number};"
                                for link in range(2))
                        + f"ip route add 10.0.0.0/8 via {ROUTER};"
                        "sysctl -qw net.ipv4.ip_forward=1 net.ipv4.icmp_ratemask=0")
        boot_id = self.folder / "boot_id"
        boot_id.write_text(f"{uuid.uuid4()}\n")
        self.prefix = [*self.node.prefix, "unshare", "--mount", "sh", "-c", NEW_BOOT_ID,
                       str(boot_id)]

    def switch_off(self, is_orderly):
        """Only the state folder stays. Without order, the other member hears no farewell."""
        if is_orderly:
            self.stop()
        self.switch.ip(*(f"link set {self.port(link)} down" for link in range(2)))
        if not is_orderly:
            self.kill()
        self.kill_keepalived()
        self.switch.ip(*(f"link delete {self.port(link)}" for link in range(2)))
        self.node.end()
        self.node = Host(self.name)

    def boot(self):
        shutil.rmtree(self.run)
        self.plug_in()
        self.prepare_kernel()
        self.start()

    def read_table(self):
        """By the port of each virtual server, the weights by host."""
        found, weights = {}, {}
        for kind, where, *more in read_lines(self.node, "ip_vs")[3:]:
            address, port = where.split(":")
            if kind == "->":
                weights[decode(address)] = int(more[1])
            else:
                weights = found[int(port, 16)] = {}
        return found

    def read_connections(self):
        """By the client's address and port, the host that the kernel has chosen."""
        return {(decode(words[1]), int(words[2], 16)): decode(words[5])
                for words in read_lines(self.node, "ip_vs_conn")[1:] if words[0] != "IP"}

    def knock(self, kind, source, port):
        """
        Let the scheduler choose, even on a standby. The packet's time to live ends here.
        A SYN would count as a client for a minute. With sloppy-tcp, a FIN is scheduled as well.
        """
        protocol, packet = (
            (socket.IPPROTO_UDP, struct.pack("!4H", source[1], port, 8, 0))
            if kind == socket.SOCK_DGRAM else
            (socket.IPPROTO_TCP, struct.pack("!HH8xBB6x", source[1], port, 5 << 4, FIN)))
        with socket_in(self.node, socket.AF_INET, socket.SOCK_RAW, protocol) as one:
            one.setsockopt(socket.SOL_IP, socket.IP_TRANSPARENT, 1)
            one.setsockopt(socket.SOL_IP, socket.IP_TTL, 1)
            one.bind((source[0], 0))
            one.sendto(packet, (ADDRESS, 0))


class PairNetwork(Network):
    member_class = Director


class Farm:
    """Servers on one machine. Each has an address, and answers a request with that address."""

    def __init__(self, switch, hosts):
        # The first address stays, since the others would go with it.
        self.machine = switch.add_host("servers", "198.51.100.250", *hosts, link=1, gateway=GATEWAY)
        self.machine.run("sysctl", "-qw", "net.ipv4.icmp_ratemask=0")
        self.selector, self.lock = selectors.DefaultSelector(), threading.Lock()
        self.lives, self.streams = dict.fromkeys(hosts, UP), {}  # by host; hosts by socket
        self.stalled = 0  # when a busy machine has last held the streams up
        for host in hosts:
            self.listen(host)
        self.is_closed = False
        self.thread = threading.Thread(target=self.serve, daemon=True)
        self.thread.start()

    def close(self):
        self.is_closed = True
        self.thread.join()
        for host in self.lives:
            self.drop_all(host, with_connections=True)
        self.selector.close()

    def set_life(self, host, life):
        was = self.lives[host]
        if OFF in (was, life) and was != life:
            self.machine.ip(f"address {'delete' if life == OFF else 'add'} {host}/24 dev eth0")
        with self.lock:
            self.lives[host] = life
            if life in (STOPPING, OFF):
                self.drop_all(host, with_connections=life == OFF)
            elif was in (STOPPING, OFF):
                self.listen(host)

    def listen(self, host):
        listener = open_socket(self.machine, socket.SOCK_STREAM, host, PORT)
        listener.listen(4096)
        self.selector.register(listener, selectors.EVENT_READ, (self.accept, host))
        self.selector.register(open_socket(self.machine, socket.SOCK_DGRAM, host, PORT),
                               selectors.EVENT_READ, (self.answer_datagram, host))

    def drop_all(self, host, with_connections):
        for key in list(self.selector.get_map().values()):
            if key.data[1] == host and (with_connections or key.data[0] != self.answer_stream):
                self.selector.unregister(key.fileobj)
                key.fileobj.close()
        for stream, at in list(self.streams.items()):
            if at == host and with_connections:
                self.end_stream(stream)

    def serve(self):
        ticked = time.monotonic()
        while not self.is_closed:
            ready = self.selector.select(TICK)
            with self.lock:
                for key, _ in ready:
                    with contextlib.suppress(OSError):  # The socket may be closed by now.
                        key.data[0](key.fileobj, key.data[1])
                if (now := time.monotonic()) >= ticked + TICK:
                    self.stalled, ticked = now if now > ticked + 2 else self.stalled, now
                    self.feed_streams()

    def feed_streams(self):
        for stream in list(self.streams):
            try:
                stream.send(b".")
            except OSError:
                self.end_stream(stream)

    def end_stream(self, stream):
        del self.streams[stream]
        stream.close()

    def accept(self, listener, host):
        connection = listener.accept()[0]
        connection.setblocking(False)
        self.selector.register(connection, selectors.EVENT_READ, (self.answer_stream, host))

    def answer_stream(self, connection, host):
        """'?' asks for the address, and '!' for an answer without end."""
        request = b""
        with contextlib.suppress(ConnectionError, TimeoutError):
            request = connection.recv(1000)
        if request.startswith(b"GET"):
            status = 503 if self.lives[host] == WRONG else 200
            connection.send(b"HTTP/1.1 %d Status\r\nContent-Length: 0\r\n\r\n" % status)
        elif request.startswith(b"?"):
            connection.send(host.encode())
        else:
            self.selector.unregister(connection)
            self.streams[connection] = host
            if not request:
                self.end_stream(connection)

    @staticmethod
    def answer_datagram(one, host):
        one.sendto(host.encode(), one.recvfrom(100)[1])


class Connection:
    """A TCP connection or a UDP flow to the virtual address. `host` is who answered first."""

    def __init__(self, machine, kind, source, port, patience=SILENCE):
        self.kind = FLOW if kind == socket.SOCK_DGRAM else IDLE
        self.socket = open_socket(machine, kind, source, 0)
        self.source, self.opened = self.socket.getsockname(), time.monotonic()
        failed = self.socket.connect_ex((ADDRESS, port)) not in (0, errno.EINPROGRESS)
        self.host = RESET if failed else self.ask(patience)

    def __repr__(self):
        return f"the {self.kind} client {self.source[0]}:{self.source[1]} of {self.host}"

    def half_close(self):
        self.socket.send(b"!")
        self.socket.shutdown(socket.SHUT_WR)
        self.kind = HALF_CLOSED

    def discard(self):
        """Drop what has arrived, so that only a new packet counts as an answer."""
        with contextlib.suppress(BlockingIOError):
            while self.socket.recv(65536):
                pass

    def ask(self, patience=SILENCE):
        """The host that answers now, or RESET, or SILENT."""
        deadline, is_sent = time.monotonic() + patience, self.kind == HALF_CLOSED
        poll = select.poll()
        poll.register(self.socket)
        try:
            if self.kind != IDLE:
                self.discard()
            while (left := deadline - time.monotonic()) > 0:
                if not is_sent or self.kind == FLOW:
                    if not poll.poll(1000 * left):  # the handshake
                        break
                    self.socket.send(b"?")
                    is_sent = True
                poll.modify(self.socket, select.POLLIN)
                if poll.poll(1000 * min(left, 0.3)):
                    answer = self.socket.recv(100).decode()
                    return RESET if not answer else self.host if "." == answer[0] else answer
                poll.modify(self.socket, select.POLLOUT)
        except OSError:
            return RESET
        return SILENT

    def close(self):
        self.socket.close()


class Clients:
    """Opens connections, each from a new address unless a former client returns."""

    def __init__(self, switch):
        self.machine = switch.add_host("clients", ROUTER)
        self.machine.ip("route add local 10.0.0.0/8 dev lo")
        self.addresses = map(str, ipaddress.ip_network("10.0.0.0/8").hosts())

    def connect(self, kind, port, source=None, patience=SILENCE):
        return Connection(self.machine, kind, source or next(self.addresses), port, patience)
