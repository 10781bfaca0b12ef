"""The IPVS connection table of a network namespace: filling it, reading it, and its exchange."""

import socket
import struct

from kit.hosts import entered
from netconf import wait_for
from vrrp import run

SYNC_GROUP = ("224.0.0.81", 8848)
INACTIVE = 0x100
PER_DATAGRAM, PER_BURST = 250, 2000


def read_lines(namespace, name):
    with entered(namespace), open(f"/proc/thread-self/net/{name}", encoding="ascii") as table:
        return [line.split() for line in table]


def list_connections(namespace):
    """Connections and templates, without their remaining times."""
    return sorted(words[:8] + words[9:] for words in read_lines(namespace, "ip_vs_conn")[1:])


def count_connections(namespace):
    """Those that are bound to a real server. The cost does not depend on their number."""
    return sum(int(words[-1]) + int(words[-2]) for words in read_lines(namespace, "ip_vs")[3:]
               if words[0] == "->")


def make_entry(number, virtual, real, protocol=socket.IPPROTO_TCP, state=1, flags=0):
    """A connection to port 80, of the client with this number. It lasts an hour."""
    return struct.pack("!BBHIHHHHIII4s4s", 0, protocol, 36, flags, state, 1024 + number % 50000,
                       80, 80, 0, 3600, 0xc6120000 + number // 50000, socket.inet_aton(virtual),
                       socket.inet_aton(real))


def fill_table(namespace, entries):
    """Give entries to a namespace that has their real servers, and no sync daemon yet."""
    ipvsadm = ("ip", "netns", "exec", namespace, "ipvsadm")
    wanted = count_connections(namespace)
    run(*ipvsadm, "--start-daemon", "backup", "--mcast-interface", "lo")
    with entered(namespace), socket.socket(type=socket.SOCK_DGRAM) as sender:
        sender.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton("127.0.0.1"))
        for first in range(0, len(entries), PER_DATAGRAM):
            some = entries[first:first + PER_DATAGRAM]
            header = struct.pack("!BBHBBH", 0, 0, 8 + 36 * len(some), len(some), 1, 0)
            sender.sendto(header + b"".join(some), SYNC_GROUP)
            wanted += len(some)
            if first % PER_BURST == 0 or first + PER_DATAGRAM >= len(entries):
                wait_for(lambda: count_connections(namespace) == wanted, "the entries", pause=0.005)
    run(*ipvsadm, "--stop-daemon", "backup")


def peer_answers(daemon):
    with daemon.session() as session:
        return session.get("directors/director/sync-daemon/peer-answers") == ["true"]
