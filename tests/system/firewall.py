"""Clients that exchange data through the director of nftables.py, and what diagnose says."""

import contextlib
import json
import select
import socket

from cli import noria
from kit.hosts import entered
from nftables import TCP, UDP, V4, Network, ip, open_socket, reset, sysctl

# What directors send each other, by the words of diagnose: group, type of socket, protocol, port.
OF_A_PAIR = {"the advertisements of VRRP": ("224.0.0.18", socket.SOCK_RAW, 112, 0),
             "the synchronised connections": ("224.0.0.81", socket.SOCK_DGRAM, 0, 8848)}
# The ports of a device group with two links.
OF_A_GROUP = [(TCP, 830), (UDP, 5415), (UDP, 5416)]


def reaches(origin, target, source, own, packet, patience):
    """Whether such a packet gets from one namespace to another."""
    group, kind, protocol, port = packet
    with entered(target):
        receiver = socket.socket(socket.AF_INET, kind, protocol)
    with entered(origin):
        sender = socket.socket(socket.AF_INET, kind, protocol)
    with receiver, sender:
        receiver.bind(("", port))
        receiver.setsockopt(socket.IPPROTO_IP, socket.IP_ADD_MEMBERSHIP,
                            socket.inet_aton(group) + socket.inet_aton(own))
        sender.setsockopt(socket.IPPROTO_IP, socket.IP_MULTICAST_IF, socket.inet_aton(source))
        sender.sendto(b"?" * 12, (group, port))
        return bool(select.select([receiver], [], [], patience)[0])


def list_closed(origin, target, source, own, ports, patience):
    """Those ports of one namespace that another cannot reach."""
    def is_open(protocol, port):
        with open_socket(target, own, protocol, port) as receiver, \
                open_socket(origin, source, protocol) as sender:
            if protocol == TCP:
                receiver.listen()
                sender.connect_ex((own, port))
            else:
                sender.sendto(b"?", (own, port))
            return bool(select.select([receiver], [], [], patience)[0])
    return [port for port in ports if not is_open(*port)]


def diagnosis(agent, name):
    return json.loads(noria(agent, "diagnose", "--json", name).out)


def firewall_line(agent, name):
    """The line 'firewall' of a diagnosis, as 'RESULT: FOUND: ADVICE'; empty without one."""
    return "\n".join(f"{line['result']}: {line['found']}: {line.get('what-to-do', '')}"
                     for line in diagnosis(agent, name) if line["looked-at"] == "firewall")


class Clients(Network):
    """Replies of dr and tun take a link of their own, so the director does not see them."""

    def __init__(self):
        names = "ipv6/conf/default/accept_dad", "ipv4/ip_forward", "ipv6/conf/all/forwarding"
        self.before = {name: sysctl(name) for name in names}
        super().__init__()
        ip("link add back type veth peer name back netns client\nlink set back up", "server")
        ip("link set back up", "client")
        ip(f"route add {V4.other} dev back", "server")
        sysctl("ipv4/conf/back/arp_ignore", 1, "server")
        ip("address add 198.51.100.254/32 dev back", "server")
        ip("route add 198.51.100.254 dev back", "client")

    def close(self):
        super().close()
        for name, value in self.before.items():
            sysctl(name, value)

    def open(self, address):
        """Both ends of a new connection, or nothing."""
        listener = self.listener(self.real_of(address), TCP)
        with contextlib.suppress(BlockingIOError):  # the connections of checks
            while True:
                reset(listener.accept()[0])
        ends = []
        self.connect(V4.other if address == V4.direct else V4.client, address, keep=ends)
        return ends

    def fare(self, address):
        """What a new client finds, as a result of diagnose. 'look': only its FIN is lost."""
        if not (ends := self.open(address)):
            return "FAULT"
        with contextlib.ExitStack() as stack, contextlib.suppress(BlockingIOError):
            for end in ends:
                stack.callback(reset, end)
            if not self.all_work(ends):
                return "FAULT"
            ends[0].shutdown(socket.SHUT_WR)
            self.settle()
            ends[1].recv(1, socket.MSG_DONTWAIT)
            return "ok"
        return "look"

    @staticmethod
    def knock(source, address):
        """A client that keeps repeating its SYN."""
        client = open_socket("client", source, TCP)
        client.connect_ex((address, 80))
        return client
