"""The drill's model of one director: its orders, its kernel's table, and its duties."""

import dataclasses
import re
import socket
from typing import Iterator, Optional

from farm import CLIENTS, PORTS, REALS, VIRTUAL, Farm
from managers import Session
from world import Configuration, Node

TABLE, ADDRESSES = "/proc/net/ip_vs", "/proc/net/fib_trie"
INSTANCE = "vrrp instance web"
TRACKING = f"{INSTANCE} track-readiness"
METHODS = {"Masq": "nat", "Route": "dr"}

# Faults of a node's network, by what they do.
NO_FORWARDING = ("forwarding-off", "forwarding-off-inside")
NO_LINK = ("inside-down", "inside-missing", "outside-down")
NO_ROUTE = ("route-missing", "inside-down", "inside-missing")


def place_of(server: str, real: str) -> str:
    """The words of 'noria set' for a real server."""
    return f"virtual-server {server} real-server {REALS[real]} {PORTS[server]}"


@dataclasses.dataclass
class Destination:
    """A real server in the kernel's table."""

    method: str
    weight: int
    active: int


@dataclasses.dataclass
class Service:
    """A virtual server in the kernel's table."""

    scheduler: str
    persistent: bool
    destinations: dict[str, Destination] = dataclasses.field(default_factory=dict)


def parse_table(text: str) -> dict[str, Service]:
    """The services of /proc/net/ip_vs, and their destinations, by the drill's names."""
    servers = {f"{port:04X}": name for name, port in PORTS.items()}
    reals = {socket.inet_aton(address).hex().upper(): name for name, address in REALS.items()}
    table = {}
    for words in map(str.split, text.splitlines()[3:]):
        address, port = words[1].rsplit(":", 1)
        if port not in servers:  # a virtual server that one step has added for itself
            continue
        if words[0] == "TCP":
            table[servers[port]] = Service(words[2], "persistent" in words)
        else:
            table[servers[port]].destinations[reals[address]] = Destination(
                METHODS[words[2]], int(words[3]), int(words[4]))
    return table


def parse_routes(text: str) -> set[str]:
    """The further tables of /proc/net/fib_trie that have a blackhole to the virtual address."""
    return {number for number, routes in re.findall(r"^Id (\d+):\n((?: .*\n)*)", text, re.M)
            if re.search(rf" {re.escape(VIRTUAL)}\n +/32 universe BLACKHOLE", routes)}


@dataclasses.dataclass
class Verdict:
    """What the agent says of its node."""

    status: str
    summary: str
    reasons: list[tuple[str, str, str]]  # status, kind and resource; also of the notes

    def kinds(self, server: str = "", status: str = "") -> set[str]:
        return {kind for own, kind, resource in self.reasons
                if status in ("", own) and (not server or f"[name='{server}']" in resource)}


class Balancer:
    """A node. Its configuration is the drill's record; only see() and the verdict ask the node."""

    def __init__(self, node: Node, farm: Farm) -> None:
        self.node, self.farm = node, farm
        self.session = Session(node.machine)
        self.fault = ""  # of its network; a boot ends it
        self.orders: set[tuple[str, str]] = set()  # the real servers that they keep out
        self.handed_over = False  # by 'noria fail-over'
        self.drained = False  # by 'noria drain --director'
        self.table: dict[str, Service] = {}
        self.offers: set[str] = set()  # the routing tables that have the virtual address
        self.holds = False  # the virtual address

    def see(self) -> None:
        self.table = parse_table(self.node.texts.get(TABLE, ""))
        self.offers = parse_routes(self.node.texts.get(ADDRESSES, ""))
        self.holds = bool(re.search(rf" {re.escape(VIRTUAL)}\n +/32 host LOCAL",
                                    self.node.texts.get(ADDRESSES, "")))

    def read_verdict(self) -> Verdict:
        data = self.session.read('<verdict xmlns="urn:noria:yang:noria-alarms"/>')
        return Verdict(data.findtext("verdict/status", ""), data.findtext("verdict/summary", ""), [
            (one.findtext("status", ""), one.findtext("kind", ""), one.findtext("resource", ""))
            for one in [*data.iterfind("verdict/reason"), *data.iterfind("verdict/note")]])

    # What it was told.

    @property
    def configuration(self) -> Configuration:
        return self.node.configuration

    @property
    def is_configured(self) -> bool:
        return self.node.on and f"{INSTANCE} interface" in self.configuration

    def setting(self, server: str, words: str) -> str:
        return self.configuration.get(f"virtual-server {server} {words}", "")

    def number(self, server: str, real: str, leaf: str) -> int:
        return int(self.configuration.get(f"{place_of(server, real)} {leaf}", "0"))

    def is_checked(self, server: str) -> bool:
        return self.setting(server, "health enabled") == "true"

    def enabled(self, server: str) -> list[str]:
        return [real for real in REALS
                if self.configuration.get(f"{place_of(server, real)} enabled") == "true"]

    def wanted(self, server: str) -> list[str]:
        """The real servers that the configuration and the orders give new clients to."""
        return [real for real in self.enabled(server)
                if self.number(server, real, "weight") and (server, real) not in self.orders]

    # What follows from that, and from the faults.

    def reaches(self, real: str) -> bool:
        return self.fault not in NO_ROUTE and (self.fault, real) != ("blackhole", "a")

    def works(self, real: str) -> bool:
        return self.reaches(real) and self.farm.reals[real].state == "up"

    def in_use(self, server: str) -> list[str]:
        """The real servers that have to get new clients."""
        return [real for real in self.wanted(server)
                if self.works(real) or not self.is_checked(server)]

    def has_to_offer(self, table: str) -> bool:
        """Whether a routing table has to have the address, which both virtual servers share."""
        servers = [server for server in PORTS if self.setting(server, "announce table") == table]
        return self.holds and not self.drained and any(map(self.in_use, servers)) and all(
            self.in_use(server) for server in servers
            if self.setting(server, "announce required") == "true")

    def drops_replies(self, server: str) -> bool:
        return self.fault in NO_FORWARDING and self.setting(server, "forwarding-method") == "nat"

    def misses_replies(self, server: str) -> bool:
        return self.setting(server, "forwarding-method") == "nat" and any(
            self.farm.reals[real].astray for real in self.enabled(server))

    @property
    def can_be_master(self) -> bool:
        return (self.is_configured and self.fault not in NO_LINK and not self.handed_over
                and not self.node.off_duty
                and self.configuration[f"{INSTANCE} interface"] == "outside")

    def destination(self, server: str, real: str) -> Optional[Destination]:
        return self.table[server].destinations.get(real) if server in self.table else None

    def may_overflow(self, server: str, real: str) -> bool:
        """Whether the clients of one look can fill a real server that ovf limits by its weight."""
        held = self.destination(server, real)
        return bool(self.setting(server, "scheduler") == "ovf" and held
                    and held.active + len(CLIENTS) > held.weight)

    def cannot_know(self, server: str) -> bool:
        """Whether requests may fail for a reason that does not show on this node."""
        return (not self.is_checked(server) and any(
            self.farm.reals[real].state != "up" for real in self.enabled(server))
            or any(self.may_overflow(server, real) for real in REALS))

    def has_to_serve(self, server: str) -> bool:
        """Whether all new clients have to be served while this node alone has the address."""
        if self.drops_replies(server) or self.misses_replies(server) or self.fault in NO_LINK:
            return False
        usable = self.in_use(server)
        if not self.node.managed:  # the kernel goes on with its table
            held = self.table[server].destinations if server in self.table else {}
            usable = [real for real in held if held[real].weight]
            if not all(map(self.works, held)):
                return False
        elif not self.is_checked(server) and not all(map(self.works, self.enabled(server))):
            return False
        return any(not self.number(server, real, "upper-threshold")
                   and not self.may_overflow(server, real) for real in usable)

    def is_fit(self) -> Optional[bool]:
        return None if self.handed_over else self.can_serve()

    def can_serve(self) -> Optional[bool]:
        """Whether it could serve both virtual servers; None if it could in part, or cannot know."""
        if not self.is_configured:
            return None
        if self.fault in NO_LINK or self.configuration[f"{INSTANCE} interface"] != "outside" or any(
                self.drops_replies(server) and self.in_use(server) for server in PORTS):
            return False
        sound = not self.fault and self.configuration[f"{INSTANCE} virtual-router-id"] == "51"
        return sound and all(map(self.has_to_serve, PORTS)) or None

    def owed_reasons(self) -> Iterator[tuple[str, str, set[str]]]:
        """What the verdict has to tell: the fact, its virtual server, and the kinds that do."""
        if self.node.off_duty == "maintenance":
            yield "the member is in maintenance", "", {"member-in-maintenance"}
        elif not self.can_be_master:
            yield "VRRP cannot be master", "", {"vrrp-fault", "vrrp-handed-over",
                                                "vrrp-successor-lost"}
        if self.drained:
            yield "the director is drained", "", {"drained"}
        for server in PORTS:
            in_use = self.in_use(server)
            if not in_use:
                yield f"{server} has no real server", server, {"no-real-server", "quorum-lost"}
            watched = [real for real in self.enabled(server) if (server, real) not in self.orders]
            if self.is_checked(server) and not all(map(self.works, watched)):
                yield f"a real server of {server} is down", server, {"real-server-down"}
            if in_use and self.drops_replies(server):
                yield f"replies of {server} are dropped", server, {"forwarding-off", "full"}
            if not all(map(self.reaches, in_use)):
                yield f"{server} lacks a route", server, {"no-route", "full"}
