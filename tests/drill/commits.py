"""The ways in which a change of any engine is committed, and what each of them promises."""

import concurrent.futures
import dataclasses
import re
import shlex
import time
from typing import Callable, Optional, Sequence

from checks import SLACK, collect_facts, describe, read_mark
from machines import Answer
from sharing import MARK, is_shared
from world import HELD, STUCK, Configuration, Failure, Node, need

# A way is named several times to be drawn more often.
TAKEN_BACK = ("expired", "expired", "cancelled", "rolled-back", "restarted")
WAYS = ("plain",) * 5 + ("confirmed", "spoiled", "spoiled", "killed-0", "killed-300", "watched",
                         "watched") + TAKEN_BACK


@dataclasses.dataclass
class Change:
    """An edit of a node's configuration."""

    sets: Configuration = dataclasses.field(default_factory=dict)
    deletes: Sequence[str] = ()
    accepted: Optional[bool] = None  # what the documentation promises; None: either answer
    may_harm: bool = False  # a watch may roll it back
    meanwhile: Callable[[], object] = lambda: None  # runs while a commit waits to be taken back
    when_final: Callable[[], object] = lambda: None  # runs when the commit can no longer be undone

    def lines(self, node: Node) -> list[str]:
        """For noria; the leaves of one place share a line."""
        places: dict[str, str] = {}
        for path, value in self.sets.items():
            place, _, leaf = node.qualify(path).rpartition(" ") if value else (path, "", "")
            places[place] = places.get(place, "") + f" {leaf} {shlex.quote(value)}" * bool(value)
        return [*(f"delete {path}" for path in self.deletes),
                *(f"set {place}{leaves}" for place, leaves in places.items())]

    def applied_to(self, old: Configuration) -> Configuration:
        gone = tuple(f"{path} " for path in self.deletes)
        return {**{path: value for path, value in old.items() if not f"{path} ".startswith(gone)},
                **self.sets}


class Commit:
    """One change on one node."""

    def __init__(self, node: Node, change: Change) -> None:
        self.node, self.world = node, node.world
        self.change = dataclasses.replace(
            change, sets={**change.sets, MARK: f"commit-{self.world.next_number()}"})
        self.old = node.configuration
        self.new = self.change.applied_to(self.old)

    def send(self, command: str, first: Sequence[str] = ()) -> Answer:
        """Edit and commit, and hold the engines to the answer."""
        node = self.node
        answer = node.configure(*first, *self.change.lines(node), command)
        if self.change.may_harm and "because it made a service worse" in " ".join(
                answer.text.split()):
            self.went_back()
            return answer
        if self.change.accepted not in (None, answer.ok):
            raise Failure(HELD if answer.ok else STUCK, "answer", f"{node.name} " + (
                "accepts a commit that it has to refuse" if answer.ok else
                f"refuses a valid commit: {answer.text.rpartition('noria: ')[2].strip()}"))
        if answer.ok:
            node.configuration = self.new
            self.expect_applied()
        else:
            self.expect_undone()
        return answer

    def expect_applied(self) -> None:
        """What the commit has changed is in force when the answer arrives."""
        node = self.node
        self.world.look()
        node.configuration = self.old
        former = collect_facts(node)
        node.configuration = self.new
        for key, fact in collect_facts(node).items():
            if fact.differs and not self.world.is_excused(node, key) and (
                    key not in former or former[key].wanted != fact.wanted):
                raise Failure(HELD, key, f"after 'ok', {describe(node, key, fact)}")

    def excuse_rollback(self) -> bool:
        """Whether an agent that had the commit says that an engine could not go back."""
        return any([self.world.excuse_rollback(node) for node in self.node.reach])

    def expect_undone(self) -> None:
        """After an error the engines hold what they held before, or the agent has said not so.

        Facts that the configuration has a wish for are left to the check after the step.
        """
        node = self.node
        self.world.look()
        told = self.excuse_rollback()
        for key, fact in collect_facts(node).items():
            before = node.facts[key].held if key in node.facts else "none"
            if fact.wanted is None and fact.held != before and not (
                    told and self.world.is_excused(node, key)):
                raise Failure(HELD, key, f"after an error, {node.name}: {key} is '{fact.held}', "
                              f"and was '{before}'")

    def went_back(self, answer: Optional[Answer] = None) -> None:
        """Wait for the former configuration. A client that has asked for it learns of a failure."""
        deadline = time.monotonic() + 2 * SLACK
        while read_mark(self.node) != self.old.get(MARK, ""):
            if time.monotonic() > deadline or (answer and not answer.ok):
                raise Failure(STUCK, "rollback", f"{self.node.name} does not take the commit back")
            time.sleep(1)
        self.node.configuration = self.old
        self.world.wait_for_group()
        if answer is None or not answer.ok:
            told = self.excuse_rollback()
            if answer and not told:
                raise Failure(HELD, "rollback", f"{self.node.name} has answered a rollback with an "
                              "error, and there is no alarm rollback-failed")

    def plain(self, command: str = "commit") -> bool:
        accepted = self.send(command).ok
        if accepted:
            self.change.when_final()
        return accepted

    def on_trial(self, way: str) -> bool:
        node = self.node
        if not self.send("commit --confirm 900").ok:
            return False
        if way == "confirmed":
            if not node.configure("commit").ok:
                raise Failure(STUCK, "confirm", f"{node.name} refuses to confirm a commit")
            self.change.when_final()
            return True
        self.change.meanwhile()
        if way == "cancelled":
            self.went_back(node.configure("commit --cancel"))
        elif way == "restarted":
            self.world.kill_agent(node)
            self.world.start_agent(node)
            self.went_back()
        else:
            # Only now is the time made short: a busy machine has had enough for all before.
            node.configure("commit --confirm 1")
            node.note("(the time runs out)")
            time.sleep(1.3)
            self.went_back()
        return False

    def rolled_back(self) -> bool:
        answer = self.send("commit", ["history"])
        if answer.ok:
            self.change.when_final()
            self.change.meanwhile()
            revision = re.findall(r"^ *(\d+)  \d{4}-", answer.text, re.M)[-1]
            self.went_back(self.node.configure(f"rollback {revision}", "commit"))
        return False

    def killed(self, delay: float, unplugged: bool) -> bool:
        """End the agent or the node after the apply has begun; either configuration may result."""
        node = self.node
        with open(self.world.folder / "logs" / f"agent.{node.number}", "rb") as log, \
                concurrent.futures.ThreadPoolExecutor() as pool:
            log.seek(0, 2)
            client = pool.submit(node.configure, *self.change.lines(node), "commit")
            while not client.done() and b": apply of " not in log.read():
                time.sleep(0.01)
            time.sleep(delay)
            (self.world.power_off if unplugged else self.world.kill_agent)(node)
            answer = client.result()
        (self.world.boot if unplugged else self.world.start_agent)(node)
        self.world.wait_for_group()
        if not answer.ok and read_mark(node) != self.new[MARK]:
            self.excuse_rollback()
            return False
        node.configuration = self.new
        self.change.when_final()
        return True


def commit(node: Node, change: Change, way: str = "plain") -> bool:
    """Commit a change in one of WAYS; whether it is in the configuration afterwards."""
    need(node.managed)
    need(node.may_share or not any(map(is_shared, [*change.sets, *change.deletes])))
    if way == "spoiled":
        offers = [offer for engine in node.world.engines if (offer := engine.spoil(node))]
        need(offers)
        spoiler = offers[node.world.serial % len(offers)]
        need(not any(path.startswith(tuple(change.deletes)) for path in spoiler))
        change = dataclasses.replace(change, sets={**change.sets, **spoiler}, accepted=False)
    attempt = Commit(node, change)
    if way in ("plain", "spoiled"):
        return attempt.plain()
    if way == "watched":
        return attempt.plain("commit --watch")
    if way == "rolled-back":
        return attempt.rolled_back()
    if way.startswith(("killed-", "unplugged-")):
        return attempt.killed(int(way.partition("-")[2]) / 1000, way.startswith("unplugged-"))
    return attempt.on_trial(way)
