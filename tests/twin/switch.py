"""The two links of a pair: bridges beside the lab's switch, and the hosts on them."""

import asyncio
import contextlib
import ipaddress
import socket
import subprocess
import threading
import time

from kinds import LINKS
from namespaces import entered, namespace
from waiting import PATIENCE, need

ETH_P_ALL = 3
VRRP = 112
RING_PORT, SYNC_PORT = 5415, 8848
IPV4, IPV6 = b"\x08\x00", b"\x86\xdd"  # types of frames
PROTOCOL_AT = {IPV4: 23, IPV6: 20}  # the place of the IP protocol's number in a frame


def run(inside, command, lines=()):
    subprocess.run([*inside, *command.split()], check=True, text=True,
                   input="\n".join([*lines, ""]))


class Switch:
    """A node's port on a link is named as the link, with the node's number."""

    def __init__(self, rack):
        self.inside = ("nsenter", "-t", rack.find_switch(), "-n")
        run(self.inside, "sysctl -qw net.ipv6.conf.default.disable_ipv6=1")
        for link in LINKS:
            run(self.inside, "ip -batch -", [
                f"link add name {link} up type bridge mcast_snooping 0",
                *(f"tuntap add {link}{number} mode tap\nlink set {link}{number} master {link} up"
                  for number in range(1, len(rack.machines) + 1))])

    @contextlib.contextmanager
    def port_blocked(self, node, link):
        """A node's port forwards nothing, but keeps its carrier, as under spanning tree."""
        run(self.inside, f"ip link set {link}{node.number} nomaster")
        yield
        run(self.inside, f"ip link set {link}{node.number} master {link}")

    def separate(self, whether, ports):
        """The ports do not hear each other, but each reaches all other ports."""
        run(self.inside, "bridge -batch -", [
            f"link set dev {port} isolated {'on' if whether else 'off'}" for port in ports])

    def separate_nodes(self, whether, links=LINKS):
        self.separate(whether, [f"{link}{number}" for link in links for number in (1, 2)])

    @contextlib.contextmanager
    def ring_closed(self, node):
        """Drop what the ring sends to a node, as its firewall would."""
        ports = ", ".join(f"{link}{node.number}" for link in LINKS)
        run(self.inside, "nft -f -", [
            "table bridge ring { chain closed { type filter hook forward priority 0;",
            f"oifname {{ {ports} }} udp dport {RING_PORT} drop; }}; }}"])
        yield
        run(self.inside, "nft delete table bridge ring")

    def await_frame(self, node, link, matches, what):
        """Wait until a node sends such a frame."""
        with entered(self.inside):
            wire = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, 0)
        deadline = time.monotonic() + 30
        with wire:
            wire.bind((f"{link}{node.number}", ETH_P_ALL))
            wire.settimeout(1)
            while True:
                need(time.monotonic() < deadline, f"{node.name} sends no {what}")
                with contextlib.suppress(TimeoutError):
                    frame, (_, _, direction, _, _) = wire.recvfrom(128)
                    if direction != socket.PACKET_OUTGOING and matches(frame):
                        return

    def await_advertisement(self, node):
        def matches(frame):
            return frame[12:14] in PROTOCOL_AT and frame[PROTOCOL_AT[frame[12:14]]] == VRRP
        self.await_frame(node, "outside", matches, "advertisement")

    def await_sync(self, node):
        """Wait until the node's sync daemon has emptied its buffer."""
        self.await_frame(node, node.kind.sync_link, lambda frame: frame[12:14] == IPV4 and
                         int.from_bytes(frame[36:38]) == SYNC_PORT, "connections to its peer")

    def await_check(self, node, real):
        """Wait for a node's next health check of a real server, and let it end."""
        kind = node.kind
        addresses = b"".join(ipaddress.ip_address(one).packed for one in (
            kind.node(node.number, kind.servers_link), kind.real(real)))
        self.await_frame(node, kind.servers_link, lambda frame: addresses in frame, "check")
        time.sleep(0.3)


class Host:
    """A network namespace on a link, and a thread in it that runs coroutines.

    Its neighbour cache has the kernel's default times.
    """

    def __init__(self, switch, name, link, addresses, kind):
        self.kind, self.stack = kind, contextlib.ExitStack()
        self.inside = self.stack.enter_context(namespace())
        run(self.inside, "sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.rp_filter=0 "
            "net.ipv4.conf.default.rp_filter=0 net.ipv6.conf.default.accept_dad=0 "
            "net.ipv4.conf.all.arp_announce=2")
        self.ip(f"link add eth0 type veth peer name {name} netns {switch.inside[2]}",
                "link set eth0 up",
                *(f"address add {one}/{kind.prefix} dev eth0" for one in addresses))
        run(switch.inside, f"ip link set {name} master {link} up")
        self.family = socket.AF_INET6 if kind.ipv6 else socket.AF_INET
        self.loop = asyncio.new_event_loop()
        threading.Thread(target=self.work, daemon=True).start()

    def work(self):
        with entered(self.inside):
            self.loop.run_forever()

    def ip(self, *lines):
        run(self.inside, "ip -batch -", lines)

    def forget_neighbours(self):
        self.ip("neighbour flush dev eth0")

    def call(self, coroutine):
        return asyncio.run_coroutine_threadsafe(coroutine, self.loop).result(PATIENCE)
