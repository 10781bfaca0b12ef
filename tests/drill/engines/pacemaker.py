"""A cluster of corosync and pacemaker with fencing, and pacemaker's tools beside Noria.

Its resources are 'web', 'extra', the group 'shop' and the clone 'all'; 'own' is made by cibadmin.
"""

import concurrent.futures
import re
import shlex
import time
from typing import Callable, Iterable, Iterator

from cib import Cib
from clusters import COMMIT_WAYS, KEY, PATIENCE, PLACES, make_key
from commits import Change, Commit, commit
from preview import Act, expect_promise, read_preview
from sharing import is_shared, shared_part
from traces import RUNNING, Traces
from world import (DATA, HELD, NODES, SERVED, STUCK, Complaint, Configuration, Engine, Fact,
                   Failure, Node, Outage, World, need, step)

TARGETS = {"web": ("web",), "extra": ("extra",), "shop": ("first", "second", "third"),
           "all": ("copy",), "own": ("own",)}  # of orders, with the resources in them
CLONE = "all"
TOOLS = ("noria", "noria", "pacemaker")
PREFERRED = "cluster location home node"
OWN = '<primitive id="own" class="ocf" provider="drill" type="trace"/>'


def describe(name: str) -> Configuration:
    place = PLACES[name]
    return {f"{place} provider": "drill", f"{place} type": "trace",
            f"{place} parameter colour value": "red", f"{place} operation monitor 3600": ""}


def describe_node(number: int) -> Configuration:
    return {f"cluster node node-{number} id": str(number),
            f"cluster node node-{number} link 0 address": f"10.99.0.{number}"}


class Cluster(Engine):
    """Each commit is made on one node in some way; outside a group, then plainly on the others."""

    name = "cluster"
    backends = ("cluster",)
    scenes = ("cluster", "cluster-three")
    knows_duty = False
    patterns = (f"{RUNNING}*",)
    evening = ("cluster-mend",)

    def __init__(self, world: World) -> None:
        super().__init__(world)
        self.traces = Traces(world.folder)
        self.cib = Cib()
        self.stopped: set[str] = set()  # targets, by the orders of any tool
        self.bans: set[tuple[str, Node]] = set()
        self.moves: dict[str, Node] = {}
        self.standby: set[Node] = set()
        self.notes: dict[str, str] = {}  # the option 'note' of targets, which crm_resource sets
        self.has_own = False
        self.drifts = False
        self.may_be_fenced = False
        self.active: set[Act] = set()  # the starts and stops of this step
        self.outside: set[Node] = set()  # machines that are no nodes of the cluster now
        self.behind: set[Node] = set()  # members that have missed a commit
        self.harms: list[str] = []

    def prepare(self, node: Node) -> None:
        """The files of corosync outlive a boot. The CIB comes from the other node."""
        self.traces.install(node)
        kept = node.machine.system / "corosync"
        kept.mkdir(exist_ok=True)
        node.machine.run("sh", "-c", f"mount --bind {kept} /etc/corosync; "
                         "install -d -o hacluster -g haclient /run/crm")
        if node.configuration and node not in self.outside:
            node.machine.run("corosync")
            node.machine.spawn("pacemakerd", "pacemakerd")

    def set_up(self) -> None:
        nodes = {"cluster name": "drill", KEY: make_key(0), "cluster totem token": "8000",
                 "cluster quorum two-node": str(len(self.world.nodes) == 2).lower()}
        for node in self.world.nodes:
            nodes |= describe_node(node.number)
        resources = {"cluster resource power class": "stonith",
                     "cluster resource power type": "fence_drill",
                     "cluster resource power parameter pcmk_host_list value":
                         " ".join(node.name for node in self.world.nodes),
                     "cluster option dc-deadtime value": "5",
                     "cluster resource-default resource-stickiness value": "100",
                     "cluster operation-default timeout value": "120",
                     **describe("web"), **describe("extra"), **describe("first"),
                     **describe("second"), **describe("copy")}
        grouped = self.world.grouped
        for sets in [nodes | resources] if grouped else [nodes, resources]:
            for node in self.world.nodes[:1 if grouped else None]:
                commit(node, Change(sets, accepted=True))
            self.rest()

    # What is seen

    @property
    def living(self) -> list[Node]:
        return [node for node in self.world.nodes if node.on and node not in self.outside]

    def commands(self, node: Node) -> dict[str, list[str]]:
        return {"cib": ["cibadmin", "--query"]} if node is self.living[0] else {}

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        if "cib" in outputs:
            self.cib = Cib(outputs["cib"])
        for action, name, count in self.traces.news(node):
            self.world.trace(f"    {node.name}: {action} {name}")
            self.active.add(Act(action, name, node.name))
            if count > 1:
                self.harms.append(f"{name} has run on several nodes")
            if action == "busy":
                self.harms.append(f"{name} was to stop while its user ran")
            if action == "start" and any(name in TARGETS[target] for target in self.stopped):
                self.harms.append(f"{name} was stopped by an order, and has started")

    def conclude(self) -> None:
        """Be the power switch that the fence agent asks."""
        if self.world.in_sync and self.world.in_touch:
            self.behind.clear()
        for node in self.world.nodes:
            request = self.traces.fence_request(node)
            asked = request.exists()
            if asked and node.on and node.peer.on:
                node.note("(it is fenced)")
                if not (self.world.separated or self.may_be_fenced):
                    self.harms.append(f"{node.name} was fenced without a cause")
                node.managed = False
                node.machine.switch_off()
                node.texts, self.cib = {}, Cib()
            if not node.on:
                self.traces.end_all(node)
            if asked:
                request.unlink()

    def places(self, name: str) -> list[Node]:
        return [node for node in self.living if RUNNING + name in node.texts]

    def resources(self, target: str) -> list[str]:
        """Those that the cluster has to have."""
        return [name for name in TARGETS[target] if (
            self.has_own if name == "own" else
            f"{PLACES[name]} type" in self.living[0].configuration)]

    def summary(self) -> str:
        return " ".join(f"{name}:{''.join(str(node.number) for node in self.places(name)) or '-'}"
                        for target in TARGETS for name in self.resources(target))

    def unsettled(self) -> Iterator[str]:
        if self.cib.members() != {node.name for node in self.living}:
            yield "the members are not the nodes that are on"
        elif self.world.separated and len(self.living) > 1:
            yield "no node is fenced"
        else:
            yield from self.cib.work()

    def rest(self) -> None:
        """Wait within a step until the cluster has nothing left to do."""
        deadline = time.monotonic() + PATIENCE
        self.world.look()
        while not self.harms and (work := "; ".join(
                text for engine in self.world.engines for text in engine.unsettled())):
            if time.monotonic() > deadline:
                raise Failure(STUCK, "rest", f"the cluster does not come to rest: {work}")
            time.sleep(1.5)
            self.world.look()
        if self.harms:
            raise Failure(DATA, self.name, self.harms[0])

    # The checks

    def losses(self) -> Iterator[str]:
        yield from self.harms

    def is_placed_well(self, target: str, places: list[Node]) -> bool:
        allowed = [node for node in self.living if target not in self.stopped
                   and node not in self.standby and (target, node) not in self.bans]
        if target == CLONE or not allowed:
            return places == allowed
        if self.moves.get(target) in allowed:
            return places == [self.moves[target]]
        return len(places) == 1 and places[0] in allowed

    def complaints(self) -> Iterator[Complaint]:
        if any(self.unsettled()):
            yield Complaint(STUCK, "rest", "the cluster does not come to rest", PATIENCE)
            return
        for target in TARGETS:
            for name in TARGETS[target]:
                places = self.places(name)
                if not (self.is_placed_well(target, places) if name in self.resources(target)
                        else not places):
                    where = " and ".join(node.name for node in places) or "no node"
                    yield Complaint(SERVED, name, f"{name} runs on {where}, against the "
                                    "configuration or the orders", 40)

    def facts(self, node: Node) -> dict[str, Fact]:
        cib, wanted = self.cib, node.configuration
        if not cib.answers:
            return {}
        facts = {f"cluster {name} {leaf}": Fact(wanted.get(f"{place} {kind} {leaf} value", "none"),
                                                cib.value(name, leaf))
                 for name, place in PLACES.items()
                 for kind, leaf in (("parameter", "colour"), ("option", "migration-threshold"))}
        for target in TARGETS:
            facts[f"cluster {target} stopped"] = Fact(
                str(target in self.stopped), str(cib.value(target, "target-role") == "Stopped"))
        facts["cluster home"] = Fact(wanted.get(PREFERRED, "none"), cib.attribute("home", "node"))
        bans = {f"cli-ban-{target}-on-{banned.name}" for target, banned in self.bans}
        facts["cluster bans"] = Fact(" ".join(sorted(bans)), " ".join(sorted(cib.bans())))
        for target, note in self.notes.items():
            facts[f"cluster {target} note"] = Fact(note, cib.value(target, "note"))
        return facts

    def outages(self, node: Node) -> Iterator[Outage]:
        for other in node.others:
            if not other.on:
                yield Outage(other.name, "is off", ("cluster-node-offline",))
        if self.drifts:
            yield Outage("", "crm_resource has changed a parameter", ("drift",))

    def allows(self, fault: str, node: Node) -> bool:
        if fault == "boot":
            return not self.world.separated
        if fault == "separate" and len(self.world.nodes) > 2:
            return False  # no part would have quorum
        return fault != "reinstall" and len(self.living) > 1 and self.world.may_lose_agent

    def expect_only(self, names: set[str], cause: str) -> None:
        """No other resources have started or stopped since 'active' was cleared."""
        self.rest()
        if others := {act.resource for act in self.active} - names:
            raise Failure(HELD, "restart", f"{cause} has started or stopped "
                          f"{', '.join(sorted(others))}")

    # Orders

    def give(self, tool: str, node: Node, words: str, command: str) -> None:
        """Give an order to Noria, or the same by a tool of pacemaker, on a node that is on."""
        node = node if node.on else node.peer
        if tool == "noria" and node.managed:
            self.order(node, words)
        elif not (answer := node.run(command)).ok:
            raise Failure(STUCK, command, f"'{command}' fails: {answer.text.strip()}")

    def order(self, node: Node, words: str) -> str:
        answer = node.call(f"cluster {words} wait {PATIENCE}")
        self.world.trace(f"    {' '.join(answer.text.split())}")
        if not answer.ok or not re.search(r"settled:? +true", answer.text):
            raise Failure(STUCK, words, f"{node.name} answers '{words}': {answer.text.strip()}")
        return answer.text

    @step(7, node=NODES, tool=TOOLS, target=tuple(TARGETS))
    def stop_or_start(self, node: Node, tool: str, target: str) -> None:
        need(self.resources(target))
        verb, role = ("start", "Started") if target in self.stopped else ("stop", "Stopped")
        self.stopped ^= {target}
        self.active.clear()
        self.give(tool, node, f"resource {target} {verb}",
                  f"crm_resource -r {target} --meta -p target-role -v {role}")
        self.expect_only(set(TARGETS[target]), "the order")

    @step(6, node=NODES, tool=TOOLS, target=tuple(TARGETS), verb=("move", "ban", "clear"))
    def place(self, node: Node, tool: str, target: str, verb: str) -> None:
        """crm_resource refuses to move a resource to where it is, and moves no plain clone."""
        need(self.resources(target))
        there = self.places(TARGETS[target][0]) == [node]
        need(verb != "move" or (target != CLONE and (not there or (
            tool == "noria" and all(one.managed for one in self.living)))))
        if verb == "move":
            self.moves[target] = node
            self.bans.discard((target, node))
        elif verb == "ban":
            self.bans.add((target, node))
        else:
            self.forget_places(target)
        self.active.clear()
        self.give(tool, node.peer,
                  f"resource {target} {verb}" + f" node {node.name}" * (verb != "clear"),
                  f"crm_resource -r {target} --{verb}" + f" -N {node.name}" * (verb != "clear"))
        self.expect_only(set() if there and verb == "move" else set(TARGETS[target]), "the order")

    def forget_places(self, target: str) -> None:
        self.moves.pop(target, None)
        self.bans = {ban for ban in self.bans if ban[0] != target}

    @step(2, node=NODES, target=tuple(TARGETS), verb=("stop", "ban"), agent=("stays", "killed"))
    def timed_order(self, node: Node, target: str, verb: str, agent: str) -> None:
        """It ends itself and no other order, also if the agent restarts meanwhile."""
        need(node.managed and self.resources(target))
        need(target not in self.stopped if verb == "stop" else (target, node) not in self.bans)
        node.must_call(f"cluster resource {target} {verb} duration 5 wait 0"
                       + f" node {node.name}" * (verb == "ban"))
        if agent == "killed":
            self.world.kill_agent(node)
            self.world.start_agent(node)
        time.sleep(5)

    @step(0.7, node=NODES, target=tuple(TARGETS))
    def stop_twice(self, node: Node, target: str) -> None:
        """A stop without an end outlasts a timed one that the other node was given before."""
        need(node.managed and node.peer.managed and self.resources(target))
        need(target not in self.stopped)
        self.stopped.add(target)
        over = time.monotonic() + 15
        node.must_call(f"cluster resource {target} stop duration 15 wait 0")
        self.order(node.peer, f"resource {target} stop")
        time.sleep(max(0, over + 2 - time.monotonic()))

    @step(2.5, node=NODES, tool=TOOLS)
    def standby_or_online(self, node: Node, tool: str) -> None:
        need(node in self.standby or not self.standby)
        verb, value = ("online", "off") if node in self.standby else ("standby", "on")
        self.standby ^= {node}
        self.give(tool, node.peer, f"node {node.name} {verb}",
                  f"crm_attribute -N {node.name} -n standby -v {value}")

    @step(0.7, node=NODES, tool=TOOLS)
    def maintenance(self, node: Node, tool: str) -> None:
        need(node.managed and node not in self.standby)
        self.active.clear()
        self.give(tool, node, f"node {node.name} maintenance",
                  f"crm_attribute -N {node.name} -n maintenance -v true")
        self.order(node, f"node {node.name} online")
        self.expect_only(set(), "maintenance")

    @step(0.5, node=NODES)
    def fence(self, node: Node) -> None:
        need(node.on and node.peer.managed and self.world.may_lose_agent)
        self.may_be_fenced = True
        with concurrent.futures.ThreadPoolExecutor() as pool:
            call = pool.submit(node.peer.must_call, f"cluster node {node.name} fence confirm fence")
            while concurrent.futures.wait([call], 0.5).not_done:
                self.conclude()
            call.result()
        self.may_be_fenced = False
        if node.on:
            raise Failure(HELD, "fence", f"after 'ok', {node.name} is not fenced")

    @step(1, node=NODES, name=("web", "first", "copy"))
    def fail(self, node: Node, name: str) -> None:
        need(node.managed and node in self.places(name))
        node.run(f"crm_resource --fail -r {name} -N {node.name}")
        self.rest()
        self.order(node, f"resource {name} cleanup")

    @step(0)
    def mend(self) -> None:
        node = self.world.nodes[0]
        for one in self.world.nodes:
            if not one.managed:
                (self.world.start_agent if one.on else self.world.boot)(one)
                self.rest()
        for one in list(self.standby):
            self.standby_or_online(one, "noria")
            self.rest()  # what this starts is not the doing of the next order
        for target in sorted({target for target, _ in self.bans}):
            self.place(node, "noria", target, "clear")
        for target in sorted(self.stopped):
            self.stop_or_start(node, "noria", target)

    # Changes by pacemaker's tools

    @step(2, node=NODES, target=tuple(TARGETS))
    def note(self, node: Node, target: str) -> None:
        need(node.on and self.resources(target))
        self.notes[target] = f"note-{self.world.next_number()}"
        node.run(f"crm_resource -r {target} --meta -p note -v {self.notes[target]}")

    @step(2, node=NODES)
    def add_own(self, node: Node) -> None:
        need(node.on and not self.has_own)
        self.has_own = node.run(f"cibadmin --create -o resources -X {shlex.quote(OWN)}").ok

    @step(1, node=NODES)
    def drift(self, node: Node) -> None:
        """A configured value is changed, and put back."""
        need(node.on)
        for value in ("odd", node.configuration[f"{PLACES['web']} parameter colour value"]):
            self.drifts = value == "odd"
            node.run(f"crm_resource -r web -p colour -v {value}")
            if self.drifts:
                for one in self.world.nodes:
                    one.excuse("cluster web colour")
                self.world.check()

    # Commits

    def spread(self, node: Node) -> None:
        """Record a commit for all members: they share the CIB, also while one is away."""
        self.behind |= {other for other in node.others if not other.managed}
        self.world.agreed = shared_part(node.configuration)
        for other in node.others:
            other.configuration = self.world.agreed | {
                path: value for path, value in other.configuration.items() if not is_shared(path)}

    def change(self, node: Node, change: Change, way: str,
               meanwhile: Callable[[], object] = lambda: None, also: Iterable[str] = ()) -> None:
        """Commit as the preview says. also: resources that only the way back may restart."""
        grouped = self.world.grouped
        need(self.world.in_touch or (
            grouped and node.managed and node not in self.behind and way == "plain"))
        self.rest()
        self.active.clear()
        promised = read_preview(node, change)

        def on_trial() -> None:
            self.rest()
            meanwhile()
        change.accepted, change.meanwhile = True, on_trial
        kept = commit(node, change, way)
        if grouped:
            self.spread(node)
        self.expect_only({act.resource for act in promised} | (set() if kept else set(also)),
                         "against its preview, the commit")
        if kept:
            expect_promise(promised, self.active)
        for other in node.others if kept and not grouped else ():
            self.active.clear()
            commit(other, Change(change.sets, change.deletes, accepted=True))
            self.expect_only(set(), "the same commit on another node")

    @step(5, node=NODES, name=tuple(PLACES), leaf=("colour", "colour", "migration-threshold"),
          way=COMMIT_WAYS)
    def edit(self, node: Node, name: str, leaf: str, way: str) -> None:
        """A new parameter restarts a resource, and an option does not."""
        need(f"{PLACES[name]} type" in node.configuration)
        place = f"{PLACES[name]} {'parameter' if leaf == 'colour' else 'option'} {leaf}"
        if leaf != "colour" and f"{place} value" in node.configuration:
            change = Change(deletes=[place])
        else:
            change = Change({f"{place} value": str(100 + self.world.next_number())})
        target = next(target for target, names in TARGETS.items() if name in names)
        self.change(node, change, way, lambda: self.note(node.peer, target))

    @step(5, node=NODES, name=("extra", "extra", "third"), way=COMMIT_WAYS)
    def add_or_delete(self, node: Node, name: str, way: str) -> None:
        """Only a final deletion ends the orders and the notes on a resource."""
        def forget() -> None:
            self.stopped.discard(name)
            self.notes.pop(name, None)
            self.forget_places(name)
        if f"{PLACES[name]} type" in node.configuration:
            self.change(node, Change(deletes=[PLACES[name]], when_final=forget), way,
                        also=[name] if way == "rolled-back" else [])  # it comes back without orders
        else:
            self.change(node, Change(describe(name)), way)

    @step(2, node=NODES, home=("node-1", "node-2", "none"), way=COMMIT_WAYS)
    def prefer(self, node: Node, home: str, way: str) -> None:
        need(node.configuration.get(PREFERRED, "none") != home)
        self.change(node, Change(deletes=["cluster location home"]) if home == "none" else Change({
            "cluster location home resource": "shop", PREFERRED: home,
            "cluster location home score": "1000"}), way)

    @step(0.6, node=NODES, then=("give-up", "follow"))
    def new_key(self, node: Node, then: str) -> None:
        """A group takes it. Else it is refused, and the steps that the refusal prints work."""
        need(self.world.in_touch)
        sets = {KEY: make_key(self.world.next_number())}
        if self.world.grouped:
            self.change(node, Change(sets), "plain")
            return
        self.active.clear()
        refusal = Commit(node, Change(sets, accepted=False)).send("commit").text
        self.expect_only(set(), "a refused key")
        advice = re.search(r"by '(.*?)'", " ".join(refusal.split()))
        if not advice:
            raise Failure(STUCK, "key", f"the refusal of a key has no steps: {refusal.strip()}")
        if then == "follow":
            for one in (node, *node.others):
                one.run(f"sh -c {shlex.quote(advice[1])}")
            for one in (node, *node.others):
                commit(one, Change(sets, accepted=True))
