"""Two users and an SNMP manager edit a director at once. No acknowledged edit may be lost."""

import concurrent.futures
import subprocess
import xml.etree.ElementTree as ElementTree
from typing import Callable, Iterator

from balancer import place_of
from commits import Change, commit
from farm import PORTS, REALS
from machines import PATIENCE
from managers import Session
from sharing import is_shared
from world import DATA, NODES, STUCK, Configuration, Engine, Failure, Node, World, need, step

USERS = ("ann", "bob")
SERVERS_NAMESPACE = "urn:noria:yang:noria-virtual-server"
CONFIGURED = (f'<virtual-servers xmlns="{SERVERS_NAMESPACE}"/>'
              '<vrrp xmlns="urn:noria:yang:noria-vrrp"/>')
WEIGHT_COLUMN = "1.3.6.1.4.1.32473.1.1.2.2.1.8"  # noriaRealServerWeight
KEYS = {"virtual-server": ("name",), "real-server": ("address", "port"), "instance": ("name",),
        "virtual-address": ("address",), "track-virtual-server": ("virtual-server",)}
# The leaves that steps change; noria stores others in a form that differs from what was typed.
EDITED = (" scheduler", " forwarding-method", " weight", " upper-threshold", " enabled",
          " on-failure", " persistence timeout", " virtual-router-id", " interface")


def flatten(element: ElementTree.Element, words: str = "") -> Iterator[tuple[str, str]]:
    """The leaves below an element, in the words of 'noria set'."""
    for child in element:
        if not len(child):
            yield f"{words}{child.tag}", (child.text or "").rpartition(":")[2]
            continue
        keys = [child.findtext(key, "") for key in KEYS.get(child.tag, ())]
        yield from flatten(child, "" if child.tag == "virtual-servers" else
                           f"{words}{' '.join([child.tag, *keys])} ")


def in_server(server: str, content: str) -> str:
    return (f'<virtual-servers xmlns="{SERVERS_NAMESPACE}"><virtual-server><name>{server}</name>'
            f"{content}</virtual-server></virtual-servers>")


def in_real(server: str, real: str, content: str) -> str:
    return (f"<real-server><address>{REALS[real]}</address><port>{PORTS[server]}</port>{content}"
            "</real-server>")


class Editors:
    """The editors of one step. Each method sets a weight of the same virtual server."""

    def __init__(self, node: Node, sessions: dict[str, Session], server: str) -> None:
        self.node, self.sessions, self.server = node, sessions, server
        self.acknowledged: Configuration = {}
        for session in sessions.values():
            session.open()
        data = sessions["root"].read(in_server(
            server, "<number/><real-server><address/><port/><number/></real-server>"))
        row = data.findtext("*/virtual-server/number")
        self.rows = {real.findtext("address"): f"{row}.{real.findtext('number')}"
                     for real in data.iterfind("*/virtual-server/real-server")}

    def choose_weight(self, real: str, other_than: str = "") -> str:
        path = f"{place_of(self.server, real)} weight"
        present = self.acknowledged.get(path, self.node.configuration[path])
        while (weight := str(20 + self.node.world.next_number() % 41)) in (present, other_than):
            continue
        return weight

    def acknowledge(self, real: str, weight: str) -> None:
        self.acknowledged[f"{place_of(self.server, real)} weight"] = weight

    def attempt(self, user: str, what: str, operation: str) -> str:
        error = self.sessions[user].attempt(operation)
        self.node.note(f"{user} {what}: {error or 'ok'}")
        return error

    def must(self, user: str, what: str, operation: str) -> None:
        """While another user's commit is at work, the shared candidate may be in use."""
        for _ in range(200):
            if not (error := self.attempt(user, what, operation)).startswith("in-use"):
                break
        if error:
            raise Failure(STUCK, "edit", f"{self.node.name} refuses that {user} {what}: {error}")

    def edit(self, user: str, datastore: str, real: str) -> str:
        weight = self.choose_weight(real)
        config = in_server(self.server, in_real(self.server, real, f"<weight>{weight}</weight>"))
        self.must(user, f"sets the weight of {real} in {self.server} of {datastore} to {weight}",
                  f"<edit-config><target><{datastore}/></target><config>{config}</config>"
                  "</edit-config>")
        return weight

    def by_netconf(self, user: str, datastore: str, real: str) -> None:
        weight = self.edit(user, datastore, real)
        if datastore == "candidate":
            self.must(user, "commits", "<commit/>")
        self.acknowledge(real, weight)

    def by_snmp(self, real: str, other_than: str = "") -> None:
        weight = self.choose_weight(real, other_than)
        done = subprocess.run(
            ["snmpset", "-m", "", "-v2c", "-c", "writer", "-r0", f"-t{PATIENCE}",
             self.node.machine.address, f"{WEIGHT_COLUMN}.{self.rows[REALS[real]]}", "u", weight],
            capture_output=True, text=True, check=False)
        self.node.note(f"SNMP sets the weight of {real} in {self.server} to {weight}")
        if done.returncode:
            raise Failure(STUCK, "SNMP", f"{self.node.name} refuses a SET: {done.stderr.strip()}")
        self.acknowledge(real, weight)


def at_once(*deeds: Callable[[], object], rounds: int = 1) -> None:
    with concurrent.futures.ThreadPoolExecutor(len(deeds)) as pool:
        list(pool.map(lambda deed: [deed() for _ in range(rounds)], deeds))


class Users(Engine):
    """Check 1 of this scene: running has what was acknowledged, whoever has edited it."""

    name = "edit"
    scenes = ("directors",)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.key = world.folder / "key"
        self.sessions = {node: {"root": Session(node.machine), **{
            user: Session(node.machine, user, self.key) for user in USERS}} for node in world.nodes}

    def prepare(self, node: Node) -> None:
        for session in self.sessions[node].values():
            session.close()

    def set_up(self) -> None:
        subprocess.run(["ssh-keygen", "-qt", "ed25519", "-N", "", "-C", "drill", "-f", self.key],
                       check=True)
        key = self.key.with_suffix(".pub").read_text().strip()
        for node in self.world.nodes:
            commit(node, Change({
                "netconf-server listen lab address": node.machine.address,
                **{f"netconf-server user {user} authorized-key": key for user in USERS},
                **{f"nacm groups group admin user-name {user}": "" for user in (*USERS, "nms")},
                "nacm rule-list admin group": "admin",
                "nacm rule-list admin rule all action": "permit",
                "snmp-agent listen lab address": node.machine.address,
                "snmp-agent community writer write-as": "nms"}, accepted=True))
            self.world.wait_for_group()

    def losses(self) -> Iterator[str]:
        for node in self.world.nodes:
            if not node.managed:
                continue
            held = dict(flatten(self.sessions[node]["root"].read(CONFIGURED, running=True)))
            for path in sorted({*held, *node.configuration}):
                if self.world.grouped and not is_shared(path):
                    continue  # running has the shared value, not the member's
                if path.endswith(EDITED) and held.get(path) != node.configuration.get(path):
                    yield (f"{node.name}: {path} is {held.get(path)}, and "
                           f"{node.configuration.get(path)} was acknowledged")

    def begin(self, node: Node, server: str) -> Editors:
        need(node.managed and node.may_share)
        return Editors(node, self.sessions[node], server)

    @step(3, node=NODES, server=tuple(PORTS), bob=("running", "candidate"))
    def race(self, node: Node, server: str, bob: str) -> None:
        """All three edit as fast as they can, each a real server of its own."""
        editors = self.begin(node, server)
        at_once(lambda: editors.by_netconf("ann", "candidate", "a"),
                lambda: editors.by_netconf("bob", bob, "b"),
                lambda: editors.by_snmp("c"), rounds=3)
        node.configuration = node.configuration | editors.acknowledged

    @step(4, node=NODES, server=tuple(PORTS), snmp=("c", "c", "a"))
    def overtake(self, node: Node, server: str, snmp: str) -> None:
        """Running changes between ann's edit and her commit, which a conflict has to refuse."""
        editors = self.begin(node, server)
        weight = editors.edit("ann", "candidate", "a")
        at_once(lambda: editors.by_netconf("bob", "running", "b"),
                lambda: editors.by_snmp(snmp, weight))
        if snmp != "a":
            editors.must("ann", "commits", "<commit/>")
            editors.acknowledge("a", weight)
        elif "edit-conflict" in editors.attempt("ann", "commits", "<commit/>"):
            editors.must("ann", "discards", "<discard-changes/>")
        else:
            raise Failure(DATA, "conflict", f"{node.name} does not refuse a commit as a conflict, "
                          "though SNMP has set the same weight meanwhile")
        node.configuration = node.configuration | editors.acknowledged
