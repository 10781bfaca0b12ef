"""Two nodes of Heartbeat 3 with the resources 'web' and 'extra', and the group 'shop'."""

import time
from typing import Iterator

from clusters import COMMIT_WAYS, KEY, PATIENCE, PLACES, make_key
from commits import Change, commit
from traces import RUNNING, Traces
from world import (HELD, NODES, SERVED, STUCK, Complaint, Configuration, Engine, Fact, Failure,
                   Node, Outage, World, need, step)

GROUPS = {"web": ("web",), "extra": ("extra",), "shop": ("first", "second")}
HOMES = {"web": "node-1", "extra": "node-2", "shop": "node-2"}
SCRIPTS = "/etc/ha.d/resource.d/"
TOOLS = {"standby": "/usr/share/heartbeat/hb_standby all",
         "online": "/usr/share/heartbeat/hb_takeover local"}


def describe(group: str) -> Configuration:
    sets = {f"cluster location {group}-home {leaf}": value for leaf, value in
            (("resource", group), ("node", HOMES[group]), ("score", "1"))}
    for place in (PLACES[name] for name in GROUPS[group]):
        sets |= {f"{place} provider": "drill", f"{place} type": "trace",
                 f"{place} parameter colour value": "red"}
    return sets


class Heartbeat(Engine):
    """It has no fencing, so the nodes are never separated."""

    name = "heartbeat"
    backends = ("cluster",)
    scenes = ("heartbeat",)
    patterns = (f"{RUNNING}*", *(SCRIPTS + name for names in GROUPS.values() for name in names))

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.traces = Traces(world.folder)
        self.states: dict[Node, str] = {}  # as cl_status tells them
        self.active: set[str] = set()  # resources that have started or stopped in this step
        self.harms: list[str] = []

    def prepare(self, node: Node) -> None:
        """The files of Heartbeat outlive a boot."""
        self.traces.install(node)
        kept = node.machine.system / "ha.d"
        node.machine.run("sh", "-c", f"[ -d {kept} ] || cp -a /etc/ha.d {kept}; "
                         f"mount --bind {kept} /etc/ha.d; mkdir -p /run/lock /run/resource-agents; "
                         "install -d -o hacluster -g haclient /run/heartbeat")
        if node.configuration:
            node.machine.run("/usr/libexec/heartbeat/heartbeat")

    def set_up(self) -> None:
        sets = {"cluster engine": "heartbeat", "cluster name": "drill", "cluster adopt": "true",
                KEY: make_key(0), "cluster totem token": "10000", "cluster totem cipher": "none",
                "cluster option realtime value": "off", "cluster option auto_failback value": "off",
                **describe("web"), **describe("shop")}
        for node in self.world.nodes:
            sets[f"cluster node {node.name} id"] = str(node.number)
            sets[f"cluster node {node.name} link 0 address"] = node.machine.address
        for node in self.world.nodes:
            commit(node, Change(sets, accepted=True))
        self.rest()

    # What is seen

    def commands(self, node: Node) -> dict[str, list[str]]:
        return {"heartbeat": ["cl_status", "rscstatus"]}

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        self.states[node] = outputs.get("heartbeat", "").strip()
        if not node.on:
            self.traces.end_all(node)
        for action, name, count in self.traces.news(node):
            self.world.trace(f"    {node.name}: {action} {name}")
            self.active.add(name)
            if count > 1:
                self.harms.append(f"{name} has run on both nodes")

    def places(self, name: str) -> list[Node]:
        return [node for node in self.world.nodes if RUNNING + name in node.texts]

    def has(self, group: str) -> bool:
        return f"cluster location {group}-home node" in self.world.nodes[0].configuration

    def summary(self) -> str:
        return " ".join(f"{name}:{''.join(str(node.number) for node in self.places(name)) or '-'}"
                        for group, names in GROUPS.items() if self.has(group) for name in names)

    def unsettled(self) -> Iterator[str]:
        states = sorted(self.states[node] for node in self.world.nodes if node.on)
        if states not in (["all"], ["all", "none"], ["local", "local"], ["foreign", "foreign"]):
            yield f"the nodes hold {' and '.join(states)}"

    def rest(self) -> None:
        """Wait within a step until the nodes have shared the resources out."""
        deadline = time.monotonic() + PATIENCE
        self.world.look()
        while work := "; ".join(self.unsettled()):
            if time.monotonic() > deadline:
                raise Failure(STUCK, "rest", f"Heartbeat does not come to rest: {work}")
            time.sleep(1.5)
            self.world.look()

    # The checks

    def losses(self) -> Iterator[str]:
        yield from self.harms

    def complaints(self) -> Iterator[Complaint]:
        if any(self.unsettled()):
            yield Complaint(STUCK, "rest", "Heartbeat does not come to rest", PATIENCE)
            return
        for group, names in GROUPS.items():
            holders = [node for node in self.world.nodes if self.has(group) and self.states[node]
                       in ("all", "local" if node.name == HOMES[group] else "foreign")]
            for name in names:
                if self.places(name) != holders:
                    yield Complaint(SERVED, name, f"{name} does not run where it has to", 60)

    def facts(self, node: Node) -> dict[str, Fact]:
        facts = {}
        for name in (name for names in GROUPS.values() for name in names):
            script = node.texts.get(SCRIPTS + name, "colour='none'")
            facts[f"heartbeat {name} colour"] = Fact(
                node.configuration.get(f"{PLACES[name]} parameter colour value", "none"),
                script.partition("colour='")[2].partition("'")[0])
        return facts

    def outages(self, node: Node) -> Iterator[Outage]:
        if not node.peer.on:
            yield Outage(node.peer.name, "is off", ("cluster-node-offline",), 20)

    def allows(self, fault: str, node: Node) -> bool:
        return fault == "boot" or (fault == "power-off" and node.peer.on)

    # Steps

    @step(5, node=NODES, tool=("noria", "noria", "heartbeat"), verb=tuple(TOOLS))
    def order(self, node: Node, tool: str, verb: str) -> None:
        need(node.managed and node.peer.on)
        need((self.states[node] == "none") == (verb == "online"))
        if tool == "noria":
            node.must_call(f"cluster node {node.name} {verb} wait {PATIENCE}")
        else:
            node.run(TOOLS[verb])
        deadline = time.monotonic() + PATIENCE * (tool != "noria")
        self.rest()
        while (self.states[node] == "none") != (verb == "standby"):
            if time.monotonic() > deadline:
                raise Failure(HELD, verb, f"after {verb}, {node.name} holds {self.states[node]}")
            time.sleep(1.5)
            self.rest()

    def change(self, node: Node, group: str, change: Change, way: str) -> None:
        """Commit on one node in some way, and then on the other. Other groups run on."""
        need(node.managed and node.peer.managed)
        self.active.clear()
        change.accepted = True
        if commit(node, change, way):
            commit(node.peer, change)
        self.rest()
        if others := self.active - set(GROUPS[group]):
            raise Failure(HELD, "restart", f"a commit on {group} has started or stopped "
                          f"{', '.join(sorted(others))}")

    @step(5, node=NODES, group=tuple(GROUPS), way=COMMIT_WAYS)
    def edit(self, node: Node, group: str, way: str) -> None:
        need(self.has(group))
        self.change(node, group, Change({f"{PLACES[GROUPS[group][0]]} parameter colour value":
                                         str(self.world.next_number())}), way)

    @step(4, node=NODES, way=COMMIT_WAYS)
    def add_or_delete(self, node: Node, way: str) -> None:
        self.change(node, "extra", Change(deletes=["cluster location extra-home", PLACES["extra"]])
                    if self.has("extra") else Change(describe("extra")), way)
