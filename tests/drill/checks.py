"""The four checks after each step. The engines say what they see; this file judges it."""

import re
import time
from typing import Iterator

from excuses import Excuses, failed_backends
from sharing import CONTACT, MARK
from world import DATA, HELD, STUCK, TOLD, Complaint, Fact, Failure, Mount, Node, World

SLACK = 25  # seconds that a busy machine may add to any delay
LONGEST = 400  # seconds after which complaints that come and go are a failure, too
SETTLING = 40  # seconds after which the drill goes on though an engine has not come to rest


def collect_facts(node: Node) -> dict[str, Fact]:
    return {key: fact for engine in node.world.engines
            for key, fact in engine.facts(node).items()} if node.on else {}


def read_mark(node: Node) -> str:
    """The mark of the running configuration."""
    member = ["--member", node.name] * node.world.grouped
    shown = node.machine.noria("config", *member, "snmp-agent").text
    return "".join(re.findall(r"^snmp-agent.* location (\S+)", shown, re.M))


def has_alarm(status: str, kind: str, subject: str = "") -> bool:
    """Whether the first page of noria lists an alarm."""
    return any(kind in line and subject in line for line in
               re.findall(r"^(?:critical|major|minor|warning) .*", status, re.M))


def describe(node: Node, key: str, fact: Fact) -> str:
    return f"{node.name}: {key} is '{fact.held}', and the configuration wants '{fact.wanted}'"


class Checks:
    """Looks at both nodes until nothing is wrong, or something has been wrong for too long."""

    def __init__(self, world: World) -> None:
        self.world = world
        self.patterns = [pattern for engine in world.engines for pattern in engine.patterns]
        self.restless: set[str] = set()  # what has not come to rest in time
        self.last_states = ""
        self.excuses = {node: Excuses({engine.name: engine.backends for engine in world.engines})
                        for node in world.nodes}

    def excuse_rollback(self, node: Node) -> bool:
        """A change was taken back. Whether the agent says that an engine could not follow."""
        failed = failed_backends(node)
        if failed:
            self.world.note(f"  the alarm rollback-failed stands for {', '.join(sorted(failed))}; "
                            f"the fault: {self.world.fault or 'none'}")
        self.excuses[node].give(node.name, failed, self.world.fault)
        return bool(failed)

    def is_excused(self, node: Node, key: str) -> bool:
        """Whether the step itself, or the alarm rollback-failed, lets a fact differ."""
        return key.startswith(tuple(node.excused)) or self.excuses[node].covers(key)

    def is_inherited(self, node: Node, key: str, fact: Fact) -> bool:
        """Whether an earlier step has made a fact differ in the same way, by its own doing."""
        before = node.facts.get(key)
        return bool(before and before.differs and before.wanted == fact.wanted
                    and key not in self.excuses[node].owed)

    def look(self) -> None:
        self.world.seen_at = time.monotonic()
        for node in self.world.nodes:
            seen = {"texts": {}, "outputs": {}, "mounts": [], "children": {}} if not node.on else \
                node.machine.ask("look", self.patterns, {
                    name: command for engine in self.world.engines
                    for name, command in engine.commands(node).items()}, True)
            node.texts = seen["texts"]
            node.mounts = [Mount(**mount) for mount in seen["mounts"]]
            node.programs = {name for name, status in seen["children"].items() if status is None}
            if node.managed and node.on and "agent" not in node.programs:
                raise Failure(STUCK, "crash", f"the agent of {node.name} has ended with status "
                              f"{seen['children'].get('agent')}")
            for engine in self.world.engines:
                engine.see(node, seen["outputs"])
        for engine in self.world.engines:
            engine.conclude()

    def wait_for_change(self, seconds: float) -> None:
        """Wait by looks that start no program, until one shows something new."""
        self.world.seen_at = 0
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            time.sleep(0.8)
            for node in self.world.nodes:
                if node.on:
                    seen = node.machine.ask("look", self.patterns, {}, False)
                    if seen["texts"] != node.texts or len(seen["mounts"]) != len(node.mounts):
                        return

    def differences(self, node: Node) -> Iterator[Complaint]:
        """Check 2."""
        excuses = self.excuses[node]
        if excuses.standing:
            excuses.standing &= failed_backends(node)
        for key, fact in collect_facts(node).items():
            if fact.differs and not (self.is_excused(node, key)
                                     or self.is_inherited(node, key, fact)):
                yield Complaint(HELD, key, describe(node, key, fact), fact.delay + SLACK)

    def silences(self, node: Node) -> Iterator[Complaint]:
        """Check 3."""
        outages = [outage for engine in self.world.engines for outage in engine.outages(node)]
        if not outages:
            return
        status = node.machine.noria()
        for outage in outages:
            if status.ok:
                lack = "noria ends with 0"
            elif outage.alarms and not any(has_alarm(status.text, kind, outage.subject)
                                           for kind in outage.alarms):
                lack = f"there is no alarm {' or '.join(outage.alarms)}"
            else:
                continue
            yield Complaint(TOLD, outage.text, f"{node.name}: {outage.subject} {outage.text}, and "
                            f"{lack}", outage.delay + SLACK)

    def complaints(self, at_rest: bool) -> Iterator[Complaint]:
        for engine in self.world.engines:
            for loss in engine.losses():
                yield Complaint(DATA, engine.name, loss, 10)
            if at_rest:
                yield from engine.complaints()
        for node in self.world.nodes:
            if at_rest and node.managed:
                yield from self.differences(node)
                yield from self.silences(node)

    def settle(self) -> None:
        """Checks 1 to 3."""
        begun = time.monotonic()
        since: dict[Complaint, float] = {}
        while True:
            looked = time.monotonic()
            if looked - self.world.seen_at > 0.4:  # the step may just have looked
                self.look()
            moving = {text for engine in self.world.engines for text in engine.unsettled()}
            if looked - begun > SETTLING and moving - self.restless:
                self.world.trace(f"  not at rest: {'; '.join(sorted(moving))}")
                self.restless = moving
            self.restless &= moving
            at_rest = moving == self.restless
            since = {complaint: since.get(complaint, looked)
                     for complaint in self.complaints(at_rest)}
            if at_rest and not since:
                return
            for complaint, first in since.items():
                if looked - first > complaint.patience or looked - begun > LONGEST:
                    raise Failure(complaint.check, complaint.topic, complaint.text)
            self.wait_for_change(min(5.0, 1.5 + (looked - begun) / 2))

    def commit_plainly(self, node: Node) -> None:
        """Check 4, and that the configuration which runs is the one that the answers have told."""
        answer = node.machine.noria("configure", text=f"set {node.qualify(CONTACT)} "
                                    f"{self.world.next_number()}\ncommit\n")
        if not answer.ok:
            raise Failure(STUCK, "commit", f"{node.name} refuses a plain commit: "
                          f"{answer.text.strip()}")
        mark = read_mark(node)
        if mark != node.configuration.get(MARK, ""):
            raise Failure(HELD, "mark", f"{node.name} runs the configuration '{mark}', not "
                          f"'{node.configuration.get(MARK)}'")

    def find_fault(self) -> str:
        """What the steps so far have left wrong; "" if all is sound."""
        world = self.world
        faults = ["the nodes are separated"] * world.separated
        for node in world.nodes:
            faults += [f"{node.name} has no agent"] * (not node.managed) + node.holders
            faults += [f"{key} differs" for key, fact in node.facts.items() if fact.differs]
            faults += [f"{outage.subject} {outage.text}" for engine in world.engines
                       if node.managed and not faults for outage in engine.outages(node)]
        return faults[0] if faults else ""

    def check(self) -> None:
        self.settle()
        for node in self.world.nodes:
            facts = collect_facts(node)
            self.excuses[node].end_step({
                key for key, fact in facts.items() if fact.differs and not (
                    key.startswith(tuple(node.excused)) or self.is_inherited(node, key, fact))})
            node.facts = facts
            node.excused.clear()
            if node.touched and node.managed:
                self.commit_plainly(node)
            node.touched = False
        self.world.fault = self.find_fault()
        states = " | ".join(engine.summary() for engine in self.world.engines if engine.summary())
        if states != self.last_states:
            self.world.trace(f"  = {states}")
            self.last_states = states
