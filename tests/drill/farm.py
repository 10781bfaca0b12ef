"""Clients and real servers of a pair of directors.

They are network namespaces of the host on the lab's switch, and threads of the drill, which costs
far less than guests. A real server greets with its name, and then echoes what it gets.
"""

import concurrent.futures
import contextlib
import ctypes
import os
import select
import socket
import struct
import subprocess
import threading
import time
from pathlib import Path
from typing import Optional

from machines import Rack

VIRTUAL, GATEWAY = "192.0.2.80", "198.51.100.254"  # VRRP moves both
OUTSIDE, INSIDE = "192.0.2.0/24", "198.51.100.0/24"
CLIENTS = [f"192.0.2.{number}" for number in range(101, 111)]
REALS = {name: f"198.51.100.1{place}" for place, name in enumerate("abc", 1)}
PORTS = {"web": 80, "mail": 25}  # by virtual server

CLONE_NEWNET = 0x40000000
SETTINGS = {
    "ipv6/conf/default/disable_ipv6": 1, "ipv4/conf/all/rp_filter": 0,
    "ipv4/conf/default/rp_filter": 0, "ipv4/conf/all/arp_ignore": 1,
    "ipv4/conf/all/arp_announce": 2}


def reset(connection: socket.socket) -> None:
    """Close a connection so that IPVS forgets it in ten seconds, not in two minutes."""
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()


class Host:
    """A network namespace with eth0 on the switch. One thread is in it, and makes its sockets."""

    def __init__(self, lab: Rack, name: str, lines: list[str]) -> None:
        self.name = name
        self.inside = concurrent.futures.ThreadPoolExecutor(1)
        self.inside.submit(self.set_up, lab.find_switch(), lines).result()

    def set_up(self, switch: str, lines: list[str]) -> None:
        if ctypes.CDLL(None, use_errno=True).unshare(CLONE_NEWNET):
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))
        for name, value in SETTINGS.items():
            with contextlib.suppress(FileNotFoundError):  # a kernel without IPv6
                Path("/proc/sys/net", name).write_text(str(value))
        subprocess.run(["ip", "-batch", "-"], check=True, text=True, input="\n".join([
            f"link add eth0 type veth peer name to-{self.name} netns {switch}",
            "link set lo up", "link set eth0 up", *lines, ""]))
        subprocess.run(["nsenter", "-t", switch, "-n", "ip", "link", "set", f"to-{self.name}",
                        "master", "br0", "mtu", "9000", "up"], check=True)

    def make_sockets(self, count: int) -> list[socket.socket]:
        return self.inside.submit(lambda: [socket.socket() for _ in range(count)]).result()


class RealServer:
    """Serves by nat, through the gateway, and by dr, straight to the clients."""

    def __init__(self, lab: Rack, name: str) -> None:
        self.name = name
        self.host = Host(lab, f"real-{name}", [
            f"address add {REALS[name]}/24 dev eth0", f"address add {VIRTUAL}/32 dev lo",
            f"route add default via {GATEWAY}", f"route add {OUTSIDE} dev eth0 table 80",
            f"rule add from {VIRTUAL} table 80"])
        self.state = "dead"  # it refuses connections; 'hung': it takes them and says nothing; 'up'
        self.astray = False  # it has lost its route through the gateway, and passes its checks
        self.sockets: set[socket.socket] = set()
        self.become("up")

    def become(self, state: str) -> None:
        former, self.state = self.state, state
        if state == "dead":
            for own in list(self.sockets):
                with contextlib.suppress(OSError):
                    own.shutdown(socket.SHUT_RDWR)
        elif former == "dead":
            for listener, port in zip(self.host.make_sockets(len(PORTS)), PORTS.values()):
                listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                listener.bind(("", port))
                listener.listen(64)
                self.start(listener, True)

    def lead_astray(self, whether: bool) -> None:
        self.astray = whether
        command = ["ip", "route", "del" if whether else "add", "default", "via", GATEWAY]
        self.host.inside.submit(lambda: subprocess.run(command, check=True)).result()

    def start(self, own: socket.socket, listens: bool) -> None:
        self.sockets.add(own)
        threading.Thread(target=self.serve, args=(own, listens), daemon=True).start()

    def serve(self, own: socket.socket, listens: bool) -> None:
        with own, contextlib.suppress(OSError):
            while listens:
                self.start(own.accept()[0], False)
            if self.state == "up":
                own.sendall(f"real {self.name}\n".encode())
            while data := own.recv(64):
                own.sendall(data)
        self.sockets.discard(own)


def read_all(connections: list[socket.socket], seconds: float) -> list[str]:
    """What arrives first on each connection; '' after an error, or when the time is over."""
    texts: dict[socket.socket, str] = {}
    deadline = time.monotonic() + seconds
    while (waiting := [one for one in connections if one not in texts]) and (
            ready := select.select(waiting, [], [], max(0, deadline - time.monotonic()))[0]):
        for one in ready:
            texts[one] = ""
            with contextlib.suppress(OSError):
                texts[one] = one.recv(64).decode()
    return [texts.get(one, "") for one in connections]


class Farm:
    """The real servers, and clients with an address each."""

    def __init__(self, lab: Rack) -> None:
        self.reals = {name: RealServer(lab, name) for name in REALS}
        self.clients = Host(lab, "clients", [f"address add {one}/24 dev eth0" for one in CLIENTS])
        self.staying: dict[socket.socket, str] = {}  # open connections, and their real servers

    def request(self, servers: list[str], seconds: float,
                stay: bool = False) -> dict[str, list[Optional[str]]]:
        """Each client connects to each virtual server; the real server that has greeted it."""
        wishes = [(server, client) for server in servers for client in CLIENTS]
        connections = self.clients.make_sockets(len(wishes))
        for connection, (server, client) in zip(connections, wishes):
            connection.setblocking(False)
            connection.bind((client, 0))
            connection.connect_ex((VIRTUAL, PORTS[server]))
        answers: dict[str, list[Optional[str]]] = {server: [] for server in servers}
        for connection, (server, _), text in zip(connections, wishes,
                                                 read_all(connections, seconds)):
            real = text.split()[1] if text else None
            answers[server].append(real)
            if stay and real:
                self.staying[connection] = real
            else:
                reset(connection)
        return answers

    def forget_neighbours(self) -> None:
        """Empty the ARP caches of the clients and the real servers."""
        for host in (self.clients, *(real.host for real in self.reals.values())):
            host.inside.submit(subprocess.run, ["ip", "neigh", "flush", "all"], check=True).result()

    def find_broken(self, seconds: float) -> list[str]:
        """The real servers of open connections that do not echo."""
        for connection in self.staying:
            with contextlib.suppress(OSError):
                connection.send(b"?")
        texts = read_all(list(self.staying), seconds)
        return [real for real, text in zip(self.staying.values(), texts) if not text]

    def leave(self) -> None:
        for connection in self.staying:
            reset(connection)
        self.staying.clear()
