"""
A client, a director and a real server with real packets, for the tests of the rules in nftables.

The director is this network namespace. All sockets belong to this process, since a guest of qemu
takes long to start a program.
"""

import contextlib
import errno
import ipaddress
import socket
import struct
import subprocess
from xml.etree import ElementTree

from kit.hosts import entered
from netconf import SERVERS, real, server

TCP, UDP, SCTP = socket.IPPROTO_TCP, socket.IPPROTO_UDP, socket.IPPROTO_SCTP
PROTOCOLS = {TCP: "tcp", UDP: "udp", SCTP: "sctp"}


class Family:
    """The addresses of one family. The real server has no route to the stranded client."""

    def __init__(self, outside, inside, virtual, routed):
        self.stranded, self.client, self.other = (f"{outside}{last}" for last in (2, 130, 200))
        self.director, self.real = f"{inside}1", f"{inside}11"
        self.virtual, self.second, self.direct = (f"{virtual}{last}" for last in (80, 81, 90))
        self.sources = [f"{virtual}{last}" for last in range(32, 36)]  # routed to the director
        self.routed = routed  # has the client, and not the other one


V4 = Family("198.51.100.", "192.0.2.", "203.0.113.", "198.51.100.128/26")
V6 = Family("2001:db8:1::", "2001:db8:2::", "2001:db8:3::", "2001:db8:1::100/120")

SETUP = {
    None: """
        netns add client
        netns add server
        link add outside up type veth peer name eth0 netns client
        link add inside up type veth peer name eth0 netns server
        address add 198.51.100.1/24 dev outside
        address add 2001:db8:1::1/64 dev outside nodad
        address add 192.0.2.1/24 dev inside
        address add 2001:db8:2::1/64 dev inside nodad
        address add 203.0.113.80 dev lo
        address add 203.0.113.81 dev lo
        address add 203.0.113.90 dev lo
        address add 2001:db8:3::80 dev lo nodad
        address add 2001:db8:3::81 dev lo nodad""",
    "client": """
        link set eth0 up
        address add 198.51.100.2/24 dev eth0
        address add 198.51.100.130/24 dev eth0
        address add 198.51.100.200/24 dev eth0
        address add 2001:db8:1::2/64 dev eth0 nodad
        address add 2001:db8:1::130/64 dev eth0 nodad
        address add 2001:db8:1::200/64 dev eth0 nodad
        route add default via 198.51.100.1
        route add default via 2001:db8:1::1""",
    "server": """
        link set lo up
        link set eth0 up
        address add 192.0.2.11/24 dev eth0
        address add 2001:db8:2::11/64 dev eth0 nodad
        address add 203.0.113.90 dev lo
        route add 198.51.100.128/25 via 192.0.2.1
        route add 203.0.113.80/31 via 192.0.2.1
        route add 203.0.113.32/29 via 192.0.2.1
        route add 2001:db8:3::30/125 via 2001:db8:2::1
        route add 2001:db8:1::100/120 via 2001:db8:2::1
        route add 2001:db8:1::200/120 via 2001:db8:2::1""",
}

SYSCTLS = {None: {"ipv4/ip_forward": 1, "ipv6/conf/all/forwarding": 1,
                  "ipv4/conf/inside/accept_local": 1},
           "server": {"ipv4/conf/all/arp_announce": 2}}


def sysctl(name, value=None, namespace=None):
    """Write a parameter below net, or read it."""
    with entered(namespace), open(f"/proc/sys/net/{name}", "r+", encoding="ascii") as file:
        return int(file.read()) if value is None else file.write(str(value))


def nft(commands, namespace=None):
    """What nft prints for some commands, which are one transaction."""
    with entered(namespace):
        done = subprocess.run(["nft", "-f", "-"], input=commands, text=True, capture_output=True,
                              check=False)
    assert done.returncode == 0, done.stderr
    return done.stdout


def ip(commands, namespace=None):
    """Run commands of ip, one on each line."""
    with entered(namespace):
        subprocess.run(["ip", "-b", "-"], input=commands.strip(), text=True, check=True)


def open_socket(namespace, address, protocol, port=0):
    six = ":" in address
    with entered(namespace):
        made = socket.socket(socket.AF_INET6 if six else socket.AF_INET,
                             socket.SOCK_DGRAM if protocol == UDP else socket.SOCK_STREAM, protocol)
    made.setblocking(False)
    if protocol == UDP:
        made.setsockopt(*((socket.IPPROTO_IPV6, socket.IPV6_RECVTCLASS) if six else
                          (socket.IPPROTO_IP, socket.IP_RECVTOS)), 1)
    made.bind((address, port))
    return made


def reset(connection):
    """Close it, and leave nothing behind."""
    connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    connection.close()


class Network:
    """The namespaces, and the real server's sockets."""

    def __init__(self):
        sysctl("ipv6/conf/default/accept_dad", 0)
        for namespace, commands in SETUP.items():
            ip(commands, namespace)
        for namespace, values in SYSCTLS.items():
            for name, value in values.items():
                sysctl(name, value, namespace)
        self.listeners = {}
        self.loop = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
        self.loop.bind(("127.0.0.1", 0))

    def close(self):
        for one in (self.loop, *self.listeners.values()):
            one.close()
        subprocess.run(["ip", "-b", "-"], text=True, check=True, input=(
            "link delete outside\nlink delete inside\nnetns delete client\nnetns delete server\n"
            "address flush dev lo scope global"))

    def listener(self, address, protocol, port=80):
        key = address, protocol, port
        if key not in self.listeners:
            self.listeners[key] = open_socket("server", address, protocol, port)
            if protocol != UDP:
                self.listeners[key].listen(1000)
        return self.listeners[key]

    def settle(self):
        """
        Wait until packets under way have arrived or been dropped. They pass the kernel's queue once
        for each link, in order with those of the loopback.
        """
        for _ in range(16):
            self.loop.sendto(b"", self.loop.getsockname())
            self.loop.recv(1)

    def carries(self, sender, receiver, data=b"?"):
        """Whether data get from one end of a connection to the other at once."""
        try:
            if sender.proto == TCP:  # or data would wait for a delayed acknowledgement
                sender.setsockopt(TCP, socket.TCP_NODELAY, 1)
            sender.send(data)
            self.settle()
            return receiver.recv(99).endswith(data)
        except OSError:
            return False

    def all_work(self, kept):
        """Whether the connections that connect() has kept carry data in both directions."""
        assert kept
        return all(self.carries(client, accepted) and self.carries(accepted, client)
                   for client, accepted in zip(kept[::2], kept[1::2]))

    def real_of(self, address):
        return V6.real if ":" in address else address if address == V4.direct else V4.real

    def connect(self, source, address, port=80, protocol=TCP, keep=None, real_port=80):
        """Whom the real server takes for the client; None if no connection comes about."""
        if protocol == UDP:
            return self.ask(source, address, port, real_port)[0]
        listener = self.listener(self.real_of(address), protocol, real_port)
        client = open_socket("client", source, protocol)
        assert client.connect_ex((address, port)) in (0, errno.EINPROGRESS)
        self.settle()
        try:
            accepted, peer = listener.accept()
        except BlockingIOError:
            reset(client)
            return None
        if keep is None:
            reset(client)
            accepted.close()
            self.settle()
        else:
            accepted.setblocking(False)
            keep += [client, accepted]
        return peer[0]

    def ask(self, source, address, port=80, real_port=80, count=1):
        """
        Exchange datagrams on one flow. Returns whom the real server takes for the client, and the
        DSCP of the request and of the reply; None for each if there is no reply.
        """
        listener = self.listener(self.real_of(address), UDP, real_port)
        with open_socket("client", source, UDP) as client:
            try:
                for _ in range(count):
                    client.sendto(b"?", (address, port))
                    self.settle()
                    _, request, _, peer = listener.recvmsg(1, 99)
                    with contextlib.suppress(OSError):  # it has no route
                        listener.sendto(b"!", peer)
                    self.settle()
                    _, reply, _, _ = client.recvmsg(1, 99)
            except BlockingIOError:
                return None, None, None
        return peer[0], request[0][2][0] >> 2, reply[0][2][0] >> 2


def settings(nat=False, clients=(), rate=None, burst=None, most=None, requests=None, replies=None,
             ports=(), source=None, last_source=None):
    """The settings of a virtual server, as XML."""
    def leaves(container, **values):
        text = "".join(f"<{name.replace('_', '-')}>{value}</{name.replace('_', '-')}>"
                       for name, value in values.items() if value is not None)
        return f"<{container}>{text}</{container}>" if text else ""

    return (("<source-nat>true</source-nat>" if nat else "")
            + "".join(f"<extra-port>{port}</extra-port>" for port in ports)
            + (f"<source-nat-address>{source}</source-nat-address>" if source else "")
            + (f"<source-nat-last-address>{last_source}</source-nat-last-address>"
               if last_source else "")
            + "".join(f"<allowed-client>{ipaddress.ip_network(client)}</allowed-client>"
                      for client in clients)
            + leaves("client-limits", connection_rate=rate, connection_burst=burst,
                     open_connections=most)
            + leaves("dscp", requests=requests, replies=replies))


def virtual(name, address=V4.virtual, port=80, protocol=TCP, more="", real_port=80, **wanted):
    """A whole virtual server with the one real server, in place of what has its name."""
    family = V6 if ":" in address else V4
    return server(name, f"<protocol>{PROTOCOLS[protocol]}</protocol>{more}{settings(**wanted)}"
                  + real(family.real, real_port), address, port, operation="replace")


def state(session, name):
    """The leaves of a virtual server's packet-filter; numbers as such."""
    found = session.data("get", f'<filter><virtual-servers xmlns="{SERVERS}"><virtual-server><name>'
                                f"{name}</name><packet-filter/></virtual-server></virtual-servers>"
                                "</filter>")
    return {leaf.tag.split("}")[1]: int(leaf.text) if leaf.text.isdigit() else leaf.text
            for leaf in ElementTree.fromstring(f"<x>{found}</x>").iterfind(".//{*}packet-filter/*")}


def alarms(session, kind):
    """The texts of the active alarms of a type."""
    found = session.data("get", '<filter><alarms xmlns="urn:ietf:params:xml:ns:yang:ietf-alarms">'
                                "<alarm-list/></alarms></filter>")
    return [alarm.findtext("{*}alarm-text")
            for alarm in ElementTree.fromstring(f"<x>{found}</x>").iterfind(".//{*}alarm")
            if alarm.findtext("{*}alarm-type-id").endswith(f":{kind}")
            and alarm.findtext("{*}is-cleared") == "false"]


def has_nftables():
    """Whether the kernel of this namespace has nftables for IP."""
    return subprocess.run(["nft", "--check", "add table inet probe; add chain inet probe probe "
                           "{ type filter hook input priority 0; }"],
                          capture_output=True, check=False).returncode == 0
