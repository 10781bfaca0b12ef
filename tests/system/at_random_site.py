"""What the operators of test_servers_at_random.py have configured, can do, and can read."""

import collections
import dataclasses
import ipaddress
import itertools
import pathlib
import socket
import xml.etree.ElementTree as ElementTree

import paramiko

from at_random_network import DIRECTOR, VIP, Clients
from at_random_orders import REAL, SORRY, TAG, Orders
from daemon import USER, nacm
from health import HEALTH, check, health
from kit.hosts import entered
from kit.ssh import keygen
from kit.ssh_session import SshSession
from netconf import SERVERS, real, server, servers

HISTORY = "urn:noria:yang:noria-history"
OPERATIONS = "urn:noria:yang:noria-operations"
PREVIEW = "urn:noria:yang:noria-preview"

HOSTS = [f"198.51.100.{number}" for number in range(11, 17)]

PROTOCOLS = {"tcp": "", "sticky": "<persistence><timeout>3600</timeout></persistence>",
             "udp": "<protocol>udp</protocol>"}
# The hosts that may be sorry servers. In a backup pool, one host may be a real server as well.
FALLBACKS = {"plain": [], "page": HOSTS[4:], "checked-page": HOSTS[4:], "pool": HOSTS[3:]}
SCHEDULERS = ("rr", "wlc", "wrr")
CHECK_PORTS = 1000  # A virtual server's check asks at a port this far above the server's own.
OTHER_PORTS = 2000  # A real server that is renumbered moves so far up, or back again.

ROOT, COLLEAGUE = OPERATORS = ("root", USER)  # Both may give any order. Only the first is local.
TEAM = "team"  # This login may give orders in each virtual server but the following.
FOREIGN = ("tcp-plain", "sticky-pool")

# The retry gives a client the time to meet a dead server that has got clients too early.
TIMERS = ("<delay-loop>0.4</delay-loop><timeout>20</timeout><retry>1</retry>"
          "<delay-before-retry>0.1</delay-before-retry><warmup>0</warmup>"
          "<slow-start>1</slow-start>")

SHOWN_SERVER = (f'<address/><health xmlns="{HEALTH}"><status><state/><exception/></status></health>'
                f'<order xmlns="{OPERATIONS}"><kind/><owner/><since/><drained/></order>'
                "<removal/>")
SHOWN = ('<filter type="subtree">' + servers(
    f'<virtual-server><name/><health xmlns="{HEALTH}"><status><quorum-state/></status></health>'
    f"<real-server>{SHOWN_SERVER}</real-server><sorry-server>{SHOWN_SERVER}</sorry-server>"
    "</virtual-server>") + "</filter>")

# What the agent shows of a virtual server. `states` and `orders` are by (role, host).
# `kept` are the hosts that min-servers keeps in service, and `drained` those whose drain has ended.
# Only `removed` tells of deleted servers: it has the hosts that stay for their clients.
Shown = collections.namedtuple("Shown", "is_quorum_lost states orders kept drained removed")
Order = collections.namedtuple("Order", "kind owner since")


@dataclasses.dataclass
class Entry:
    """The settings of a real server or a sorry server."""
    weight: int = 1
    enabled: bool = True
    tags: frozenset = frozenset()
    shift: int = 0  # of its port from that of the virtual server


@dataclasses.dataclass
class Settings:
    """The part of a virtual server that commits change. `entries` are by (role, host)."""
    entries: dict
    quorum: int = 1
    scheduler: str = "rr"
    floor: int = 0  # min-servers
    selects_role: bool = False


class Service:
    """A virtual server. Its servers listen on its own port, so they stop and start alone."""

    def __init__(self, protocol, fallback, port):
        self.protocol, self.fallback, self.port = protocol, fallback, port
        self.name = f"{protocol}-{fallback}"
        self.candidates = ([(REAL, host) for host in HOSTS[:4]]
                           + [(SORRY, host) for host in FALLBACKS[fallback]])
        # The virtual servers begin with different settings, so that a short play meets each.
        first = zip(self.candidates[:2] + self.candidates[4:][-2:], ("blue", "green") * 2)
        self.settings = Settings({key: Entry(tags=frozenset([tag])) for key, tag in first},
                                 scheduler=SCHEDULERS[port // 2 % 3], floor=(0, 1, 2)[port % 3],
                                 selects_role=port % 6 == 0)
        self.rejecting = set()  # the hosts that fail the check although they may work

    def find_hosts(self, *roles):
        """The hosts of the enabled servers with one of these roles."""
        return sorted({host for (role, host), entry in self.settings.entries.items()
                       if role in roles and entry.enabled})

    def find_real_hosts(self):
        """The hosts whose answer is a real one."""
        return self.find_hosts(REAL, SORRY) if self.fallback == "pool" else self.find_hosts(REAL)

    def find_port(self, key):
        return self.port + self.settings.entries[key].shift

    def is_checked(self, role):
        return role == REAL or self.fallback != "page"

    def to_xml(self, settings):
        content = f"<scheduler>{settings.scheduler}</scheduler>{PROTOCOLS[self.protocol]}" + health(
            check("port", content=f"<connect-port>{self.port + CHECK_PORTS}</connect-port>")
            + f"{TIMERS}<quorum>{settings.quorum}</quorum>"
            f"<min-servers>{settings.floor}</min-servers>"
            f"<selects-role>{str(settings.selects_role).lower()}</selects-role>"
            f"<check-sorry-servers>{str(self.fallback == 'pool').lower()}</check-sorry-servers>")
        own_check = health(check("own")) if self.fallback == "checked-page" else ""
        for (role, host), entry in settings.entries.items():
            common = f"<weight>{entry.weight}</weight>" + "".join(
                f"<tag>{tag}</tag>" for tag in sorted(entry.tags))
            if role == REAL:
                content += real(host, self.port + entry.shift,
                                f"{common}<enabled>{str(entry.enabled).lower()}</enabled>")
            else:
                content += (f"<sorry-server><address>{host}</address><port>{self.port}</port>"
                            f"{common}{own_check}</sorry-server>")
        return servers(server(self.name, content, VIP, self.port, operation="replace"))


class Login(SshSession):
    """A user's session, by SSH in the director's namespace."""

    def __init__(self, daemon, user):
        self.user = user
        super().__init__(daemon)

    def connect(self, daemon, timeout):
        with entered(DIRECTOR):
            link = socket.create_connection(("127.0.0.1", daemon.ssh_port))
        return self.log_in(link, timeout, username=self.user,
                           pkey=paramiko.Ed25519Key(filename=str(daemon.folder / self.user)))


def configure_logins(daemon, services):
    """Returns the agent's first configuration, with the logins and the team's rights."""
    rules = "".join(
        f'<rule><name>{each.name}</name><path xmlns:v="{SERVERS}">/v:virtual-servers/'
        f"v:virtual-server[v:name='{each.name}']</path><action>permit</action></rule>"
        for each in services if each.name not in FOREIGN)
    users = "".join(f"<user><name>{user}</name><authorized-key>"
                    f"{keygen(daemon.folder / user, 'ed25519')}</authorized-key></user>"
                    for user in (COLLEAGUE, TEAM))
    return daemon.default_configuration(users) + nacm(
        f"<group><name>{TEAM}</name><user-name>{TEAM}</user-name></group>",
        f"<rule-list><name>{TEAM}</name><group>{TEAM}</group>{rules}</rule-list>")


class Site:
    """An agent with a virtual server for each protocol and fallback, their servers and clients."""

    def __init__(self, daemon, farm):
        self.daemon, self.servers, self.clients = daemon, farm, Clients(farm)
        self.services = [Service(*kinds, port) for port, kinds
                         in enumerate(itertools.product(PROTOCOLS, FALLBACKS), 8001)]
        daemon.config.write_text(configure_logins(daemon, self.services))
        self.session = daemon.start().session()
        self.logins = {}  # by user
        self.orders = Orders()
        for service in self.services:
            for host in sorted({host for _, host in service.candidates}):
                self.set_server(service, host, True)
            self.session.edit(service.to_xml(service.settings))
        self.session.set(f'<commit-policy xmlns="{HISTORY}"><refuse-loss>true</refuse-loss>'
                         "</commit-policy>")

    def close(self):
        self.session.socket.close()
        while self.logins:
            self.logins.popitem()[1].transport.close()

    def find_session(self, user):
        if user != ROOT and user not in self.logins:
            self.logins[user] = Login(self.daemon, user)
        return self.logins.get(user, self.session)

    def restart_agent(self):
        self.close()
        self.daemon.stop()
        self.session = self.daemon.start().session()

    def is_running(self, service, host):
        return (host, service.port) in self.servers.running

    def passes(self, service, host):
        """Whether a server passes its checks."""
        return self.is_running(service, host) and (
            host not in service.rejecting or host not in service.find_real_hosts())

    def set_server(self, service, host, runs):
        """Start or stop a server. The port of its check is open unless the server rejects it."""
        for port, is_open in ((service.port, runs), (service.port + OTHER_PORTS, runs),
                              (service.port + CHECK_PORTS, runs and host not in service.rejecting)):
            if is_open != ((host, port) in self.servers.running):
                (self.servers.start if is_open else self.servers.stop)(host, port)

    def preview(self):
        """The texts of the candidate's effects."""
        reply = ElementTree.fromstring(self.session.rpc(f'<preview-commit xmlns="{PREVIEW}"/>'))
        return [effect.findtext("{*}text") for effect in reply.iterfind("{*}effect")]

    def commit_with_loss(self):
        self.session.rpc(f'<commit><accept-loss xmlns="{HISTORY}">true</accept-loss></commit>')

    def order(self, user, service, host, action, content=""):
        """Call an action of a real server, or without a host, of the virtual server."""
        call = f'<{action} xmlns="{OPERATIONS}">{content}</{action}>'
        target = real(host, service.find_port((REAL, host)), call) if host else call
        return self.find_session(user).rpc(
            f'<action xmlns="urn:ietf:params:xml:ns:yang:1"><virtual-servers xmlns="{SERVERS}">'
            f"{server(service.name, target)}</virtual-servers></action>")

    def order_set(self, user, target, action, content=""):
        """Call the rpc of an action for a tag or a host."""
        sort, name = target
        rpc, leaf = f"{action}-{sort}", "tag" if sort == TAG else "address"
        return self.find_session(user).rpc(
            f'<{rpc} xmlns="{OPERATIONS}"><{leaf}>{name}</{leaf}>{content}</{rpc}>')

    def read_kernel(self):
        """By the port of each virtual server, the weights by (host, port)."""
        found, weights = {}, {}
        table = pathlib.Path(f"/proc/{self.daemon.process.pid}/net/ip_vs").read_text("ascii")
        for kind, where, *more in map(str.split, table.splitlines()[3:]):
            address, port = (int(each, 16) for each in where.split(":"))
            if kind != "->":
                weights = found[port] = {}
            else:
                weights[str(ipaddress.ip_address(address)), port] = int(more[1])
        return found

    def read(self):
        """What the agent shows of each virtual server, by name."""
        data = ElementTree.fromstring(f"<x>{self.session.data('get', SHOWN)}</x>")
        found = {}
        for virtual in data.iterfind("{*}virtual-servers/{*}virtual-server"):
            listed = [((role, row.findtext("{*}address")), row, row.findtext("{*}removal"))
                      for role in (REAL, SORRY) for row in virtual.iterfind(f"{{*}}{role}-server")]
            rows = {key: row for key, row, cause in listed if cause != "deleted"}
            found[virtual.findtext("{*}name")] = Shown(
                virtual.findtext("{*}health/{*}status/{*}quorum-state") == "lost",
                {key: row.findtext("{*}health/{*}status/{*}state") for key, row in rows.items()},
                {key: Order(*(row.findtext("{*}order/{*}" + leaf) for leaf in Order._fields))
                 for key, row in rows.items()  # A removed server's 'leave' ends by itself.
                 if row.findtext("{*}order/{*}kind", "leave") != "leave"},
                {host for (_, host), row in rows.items()
                 if row.findtext("{*}health/{*}status/{*}exception") == "kept"},
                {host for (_, host), row in rows.items()
                 if row.findtext("{*}order/{*}drained") == "true"},
                {host for (_, host), _, cause in listed if cause})
        return found
