"""A client behind a router with a small MTU, and a real server for every forwarding method.

All have both address families, and are network namespaces of the host, as those of farm.py.
"""

import contextlib
import dataclasses
import fcntl
import os
import socket
import struct
import subprocess
import threading
from typing import Any, Callable

from farm import GATEWAY, VIRTUAL, Host
from machines import Rack

PORT, MTU = 7000, 1300
TUNSETIFF, IFF_TUN, IFF_NO_PI = 0x400454CA, 0x1, 0x1000


@dataclasses.dataclass(frozen=True)
class Family:
    """The addresses of one family. A subnet is the text before the number of a host."""

    number: socket.AddressFamily
    ip: str  # the command
    length: int
    outside: str
    inside: str
    far: str
    virtual: str
    gateway: str

    @property
    def real(self) -> str:
        return f"{self.inside}21"

    @property
    def route_to_client(self) -> str:
        return f"{self.ip} route replace {self.far}2 via {self.outside}200"

    def add(self, address: str, interface: str) -> str:
        return f"ip address replace {address}/{self.length} dev {interface}"


FAMILIES = {
    "ipv4": Family(socket.AF_INET, "ip -4", 24, "192.0.2.", "198.51.100.", "203.0.113.", VIRTUAL,
                   GATEWAY),
    "ipv6": Family(socket.AF_INET6, "ip -6", 64, "2001:db8:1::", "2001:db8:2::", "2001:db8:3::",
                   "2001:db8:1::80", "2001:db8:2::254")}


def enable_ipv6(*interfaces: str) -> str:
    return "sysctl -qw" + "".join(
        f" net.ipv6.conf.{name}.accept_dad=0 net.ipv6.conf.{name}.disable_ipv6=0"
        for name in interfaces)


def run(host: Host, *lines: str) -> None:
    host.inside.submit(lambda: subprocess.run(["sh", "-ec", "\n".join(lines)], check=True)).result()


def start(function: Callable[..., None], *arguments: Any) -> None:
    threading.Thread(target=function, args=arguments, daemon=True).start()


def answer_stream(connection: socket.socket) -> None:
    """A request is a number, and its reply has so many bytes."""
    with connection, contextlib.suppress(OSError):
        while request := connection.recv(64):
            connection.sendall(bytes(int(request)))


def accept(listener: socket.socket) -> None:
    while True:
        start(answer_stream, listener.accept()[0])


def answer_datagrams(own: socket.socket) -> None:
    while True:
        with contextlib.suppress(OSError):
            request, client = own.recvfrom(64)
            own.sendto(bytes(int(request)), client)


def unwrap(raw: socket.socket, tunnel: int) -> None:
    """End an IP-in-IP tunnel. The host's kernel need not have the modules for that."""
    while packet := raw.recv(65535):
        os.write(tunnel, packet[(packet[0] & 15) * 4:] if raw.family == socket.AF_INET else packet)


def serve() -> None:
    """Start the real server in the namespace of this thread."""
    tunnel = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(tunnel, TUNSETIFF, struct.pack("16sH22x", b"tunnel", IFF_TUN | IFF_NO_PI))
    for family in FAMILIES.values():
        start(accept, socket.create_server(("", PORT), family=family.number))
        for inner in (socket.IPPROTO_IPIP, socket.IPPROTO_IPV6):
            start(unwrap, socket.socket(family.number, socket.SOCK_RAW, inner), tunnel)
        for address in (family.real, family.virtual):
            own = socket.socket(family.number, socket.SOCK_DGRAM)
            own.bind((address, PORT))
            start(answer_datagrams, own)


def is_answered(connection: socket.socket, size: int) -> bool:
    with contextlib.suppress(OSError):
        connection.send(str(size).encode())
        while size > 0 and (piece := connection.recv(65535)):
            size -= len(piece)
    return size <= 0


class FarNetwork:
    """The three hosts. They last as long as the drill's process."""

    def __init__(self, lab: Rack) -> None:
        self.client, self.router, self.real = (
            Host(lab, f"far-{name}", []) for name in ("client", "router", "real"))
        thread = self.client.inside.submit(threading.get_native_id).result()
        run(self.router, f"ip link add far0 up type veth peer name far0 netns {thread}",
            enable_ipv6("eth0", "far0"),
            "sysctl -qw net.ipv4.ip_forward=1 net.ipv6.conf.all.forwarding=1")
        run(self.client, "ip link set far0 up", enable_ipv6("far0"))
        run(self.real, enable_ipv6("lo", "eth0"))
        for one in FAMILIES.values():
            run(self.router, one.add(f"{one.outside}200", "eth0"), one.add(f"{one.far}1", "far0"),
                f"{one.ip} route add {one.far}2 dev far0 mtu lock {MTU}")
            run(self.client, one.add(f"{one.far}2", "far0"),
                f"{one.ip} route add default via {one.far}1")
            run(self.real, one.add(one.real, "eth0"),
                f"ip address add {one.virtual} dev lo",
                f"{one.ip} route add {one.outside}200 dev eth0")
        self.real.inside.submit(serve).result()
        run(self.real, "ip link set tunnel up", enable_ipv6("tunnel"))

    def prepare(self, family: Family, method: str) -> None:
        """Route the replies as a forwarding method needs it, and forget what was learnt."""
        gateway = family.gateway if method == "nat" else f"{family.outside}200"
        run(self.real, f"{family.ip} route flush cache", "ip neigh flush all",
            f"{family.ip} route replace {family.far}2 via {gateway}")
        run(self.router, "ip neigh flush all")

    def connect(self, family: Family, protocol: str) -> socket.socket:
        """A failure to connect shows at the first request."""
        kind = socket.SOCK_STREAM if protocol == "tcp" else socket.SOCK_DGRAM
        connection = self.client.inside.submit(lambda: socket.socket(family.number, kind)).result()
        connection.settimeout(3)
        connection.connect_ex((family.virtual, PORT))
        return connection
