"""What the operators of a pair of directors have configured, can do, and can read."""

import collections
import contextlib
import dataclasses
import socket
import xml.etree.ElementTree as ElementTree

from at_random_pair_network import (FLOW, HALF_CLOSED, OFF, PORT, STOPPING, UP, WRONG, Clients,
                                    Farm, PairNetwork)
from group_sync import in_sync
from health import HEALTH
from kit.nodes import ADDRESS
from kit.pairs import GATEWAY, instance
from netconf import real, server, servers, wait_for

OPERATIONS = "urn:noria:yang:noria-operations"
ENABLED, DISABLED, DELETED = "enabled", "disabled", "deleted"
KEPT, LOST, OPEN = "kept", "lost", "open"  # what the rules say of a server's connections

POOL, STICKY = "health check-sorry-servers true", "persistence timeout 3600"
# The settings of each virtual server. Only a check by HTTP can get a wrong answer.
KINDS = {
    "web": ["health check tcp"],
    "pool": ["health check tcp", POOL],
    "sticky": ["health check tcp", POOL, STICKY],
    "graceful": ["health check tcp", STICKY, "graceful-removal"],
    "calls": ["protocol udp", "health check tcp", POOL, STICKY],
    "floor": ["health check http", "health min-servers 2"],
    "role": ["health check http", "health selects-role true"],
}
TIMERS = "health delay-loop 1s timeout 2s retry 1 delay-before-retry 100ms warmup 0"

SHOWN = '<filter type="subtree">' + servers("") + "</filter>"
Row = collections.namedtuple("Row", "enabled cause health order is_drained")


@dataclasses.dataclass
class Server:
    """A real server or a backup, as the operators know it."""
    host: str
    is_backup: bool = False
    setting: str = ENABLED
    weight: int = 1
    order: str = ""  # "drain" or "force-down"
    life: str = UP

    def __repr__(self):
        return (f"the {'backup' if self.is_backup else 'real server'} {self.host} ({self.setting}, "
                f"weight {self.weight}, {self.order or 'no order'}, {self.life})")

    def is_wanted(self):
        return self.setting == ENABLED and self.weight > 0 and not self.order

    def is_removed(self):
        return self.setting != ENABLED


class Service:
    """A virtual server with servers of its own, and the clients that hold a connection."""

    def __init__(self, name, number):
        self.name, self.port, self.settings = name, 8000 + number, KINDS[name]
        self.is_udp, self.is_sticky = "protocol udp" in self.settings, STICKY in self.settings
        self.kind = socket.SOCK_DGRAM if self.is_udp else socket.SOCK_STREAM
        self.reals = [Server(f"198.51.100.{number}{each}") for each in (1, 2, 3)]
        self.backups = [Server(f"198.51.100.{number}{each}", is_backup=True)
                        for each in (8, 9) if POOL in self.settings]
        self.servers = self.reals + self.backups
        self.held = []  # connections
        self.regulars = {}  # by address, the hosts that have last answered the sticky clients

    def find_path(self, one):
        role = "sorry-server" if one.is_backup else "real-server"
        return f"virtual-server {self.name} {role} {one.host}:{PORT}"

    def list_lines(self):
        own = f"set virtual-server {self.name}"
        return [f"{own} address {ADDRESS}:{self.port} scheduler mh",
                *([] if self.is_sticky else [f"{own} scheduler-flags port"]),
                *(f"{own} {words}" for words in (TIMERS, *self.settings)),
                *(f"set {self.find_path(one)}" for one in self.servers)]

    def find_held(self, one):
        return [each for each in self.held if each.host == one.host]

    def hang_up(self, connections):
        for connection in list(connections):
            self.held.remove(connection)
            connection.close()

    def find_serving(self):
        """The servers that pass their checks, and should get the new clients."""
        return next(filter(None, ([one for one in pool if one.is_wanted() and one.life == UP]
                                  for pool in (self.reals, self.backups))), [])

    def is_on_backups(self):
        return any(one.is_backup for one in self.find_serving())

    def is_waiting_backup(self, one):
        return one.is_backup and not self.is_on_backups()

    def find_fate(self, one):
        """Whether a server has to keep its connections, has to lose them, or may do either."""
        is_leaving = one.is_removed() and not one.order
        if one.order == "force-down":
            return LOST
        if one.life == OFF or (one.life == WRONG and self.name == "role"):
            keeps = one.life == WRONG and one.order and not one.is_removed()
            return LOST if is_leaving else KEPT if keeps else OPEN
        if one.is_removed() and self.is_sticky and "graceful-removal" not in self.settings:
            return LOST if is_leaving else OPEN
        if one.life == STOPPING:
            drains = one.order and not self.is_sticky
            return KEPT if drains or is_leaving or self.name == "floor" else OPEN
        # Weight 0 keeps no UDP flow off a server, so a pool that gives way loses its flows.
        return OPEN if self.is_udp and one.is_backup != self.is_on_backups() else KEPT


def read_row(row):
    return Row(row.findtext("{*}enabled") != "false", row.findtext("{*}removal"),
               row.findtext(f"{{{HEALTH}}}health/{{*}}status/{{*}}state"),
               row.findtext("{*}order/{*}kind"), row.findtext("{*}order/{*}drained") == "true")


def read_rows(data):
    """By the name of each virtual server, the rows by host."""
    return {virtual.findtext("{*}name"): {
        row.findtext("{*}address"): read_row(row)
        for role in ("real", "sorry") for row in virtual.iterfind(f"{{*}}{role}-server")}
        for virtual in ElementTree.fromstring(f"<x>{data}</x>").iterfind("*/{*}virtual-server")}


class Site(contextlib.ExitStack):
    """Two directors in a device group, with some of the virtual servers. Alpha is preferred."""

    def __init__(self, folder, names):
        super().__init__()
        self.folder = folder
        self.services = [Service(name, number) for number, name in enumerate(names, 1)]
        self.sessions = {}  # by member
        self.edits, self.after_commit = [], []  # lines, and functions
        self.members = self.running = self.master = self.farm = self.clients = None

    def start(self):
        network = self.enter_context(PairNetwork(self.folder))
        self.farm = Farm(network.switch, [one.host for service in self.services
                                          for one in service.servers])
        self.callback(self.farm.close)
        self.callback(self.hang_up)
        self.clients = Clients(network.switch)
        self.members = network(2, null=False, links=2)
        self.running, self.master = list(self.members), self.members[0]
        in_sync(*self.members)
        self.master.commit(
            *instance("web", 51, ADDRESS),
            f"set vrrp instance web virtual-address {GATEWAY}/24 dev eth1",
            "set vrrp instance web track-readiness true keep-connections eth1",
            *(line for service in self.services for line in service.list_lines()))
        self.wait_for_roles()

    def hang_up(self):
        for service in self.services:
            service.hang_up(service.held)
        while self.sessions:
            self.sessions.popitem()[1].socket.close()

    def find_session(self, member):
        if member not in self.sessions:
            self.sessions[member] = member.session()
        return self.sessions[member]

    def find_other(self, member):
        return self.members[member is self.members[0]]

    def read(self, member):
        return read_rows(self.find_session(member).data("get", SHOWN))

    def read_configured(self, member):
        return read_rows(self.find_session(member).data("running", SHOWN))

    # -- The servers -------------------------------------------------------------------------------

    def set_life(self, one, life):
        one.life = life
        self.farm.set_life(one.host, life)

    def set_weight(self, service, one, weight):
        one.weight = weight
        self.edits.append(f"set {service.find_path(one)} weight {weight}")

    def remove(self, service, one, setting):
        path, one.setting = service.find_path(one), setting
        self.edits.append(f"delete {path}" if setting == DELETED else f"set {path} enabled false")

    def add(self, service, one):
        one.setting = ENABLED
        self.edits.append(f"set {service.find_path(one)} weight {one.weight}"
                          + " enabled true" * (not one.is_backup))

    def commit(self, member):
        """Commit the edits that have gathered. Returns what the command prints."""
        lines, self.edits = self.edits, []
        done = member.noria("configure", text="\n".join([*lines, "commit", ""])) if lines else None
        assert not done or done.status == 0, f"{lines}: {done}"
        while self.after_commit:
            self.after_commit.pop()()
        return done.out + done.err if done else ""

    @staticmethod
    def make_action(service, one, action, content=""):
        call = real(one.host, PORT, f'<{action} xmlns="{OPERATIONS}">{content}</{action}>')
        return ('<action xmlns="urn:ietf:params:xml:ns:yang:1">'
                f"{servers(server(service.name, call))}</action>")

    def order(self, member, service, one, action, content=""):
        one.order = "" if action == "resume" else action
        return self.find_session(member).rpc(self.make_action(service, one, action, content))

    # -- The directors -----------------------------------------------------------------------------

    def wait_for_roles(self):
        """Until only the master has the addresses, and the members are ready."""
        wait_for(lambda: all(member.holds(address) == (member is self.master)
                             for member in self.running for address in (ADDRESS, GATEWAY)),
                 f"{self.master.name} to be the only master", pause=0.3)
        self.wait_until_ready()

    def wait_until_ready(self):
        """Alpha is not ready while it has handed over."""
        for member in self.running if self.master is self.members[0] else [self.master]:
            member.wait_until("ready", seen_by=self.master)

    def wait_for_copies(self):
        """A power loss may cost the connections of its last seconds."""
        sources = {each.source for service in self.services for each in service.held
                   if each.kind != FLOW}
        standby = self.find_other(self.master)
        wait_for(lambda: sources <= standby.read_connections().keys(), "the copies", pause=0.3)
        copies = standby.read_connections()
        for service in self.services:
            service.hang_up(each for each in service.held if each.source not in copies)

    def switch_off(self, member, is_orderly=False):
        if member is self.master:
            self.wait_for_copies()
            # The failover may pause a stream for three seconds, which ends a wait for it.
            for service in self.services:
                serving = {one.host for one in service.find_serving()}
                service.hang_up(each for each in service.held
                                if each.kind == HALF_CLOSED and each.host not in serving)
        if session := self.sessions.pop(member, None):
            session.socket.close()
        member.switch_off(is_orderly)
        self.running.remove(member)
        self.master, = self.running
        wait_for(self.master.holds, "the take-over", pause=0.2)
        self.master.wait_for_present()

    def switch_on(self, member):
        member.boot()
        self.running = list(self.members)
        in_sync(*self.members)

    def boot(self, member):
        self.switch_on(member)
        self.master = self.members[0]
        self.wait_for_roles()

    def patch(self, member):
        """The recipe "Patch a node"."""
        member.do("group", "maintenance")
        self.master = self.find_other(member)
        self.switch_off(member, is_orderly=True)
        self.switch_on(member)
        member.do("group", "take-back")
        self.master = self.members[0]
        self.wait_for_roles()

    def move(self):
        """Give the addresses to bravo, or back to alpha."""
        alpha = self.members[0]
        alpha.do("group", "hand-over" if self.master is alpha else "take-back")
        self.master = self.find_other(self.master)
        self.wait_for_roles()
