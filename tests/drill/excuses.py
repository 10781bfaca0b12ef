"""What the alarm rollback-failed excuses: one engine, after an injected fault, while it stands."""

import dataclasses
import json

from world import HELD, Failure, Node


def failed_backends(node: Node) -> set[str]:
    """The qualifiers of the node's active alarms rollback-failed."""
    answer = node.machine.noria("--json", "alarms")
    try:
        alarms = json.loads(answer.text)["ietf-alarms:alarms"]["alarm-list"].get("alarm", [])
    except (ValueError, KeyError) as error:
        raise Failure(HELD, "alarms", f"{node.name} lists no alarms: {answer.text}") from error
    return {alarm["alarm-type-qualifier"] for alarm in alarms
            if alarm["alarm-type-id"].endswith(":rollback-failed")}


@dataclasses.dataclass
class Excuses:
    """The excuses of one node. The key of a fact begins with the name of the drill's engine."""

    backends: dict[str, tuple[str, ...]]  # of the agent, by the name of each engine
    given: int = 0
    named: set[str] = dataclasses.field(default_factory=set)  # backends, in the present step
    owed: set[str] = dataclasses.field(default_factory=set)  # facts that an earlier excuse has left
    standing: set[str] = dataclasses.field(default_factory=set)  # backends with the alarm

    def give(self, where: str, failed: set[str], fault: str) -> None:
        """A change was taken back, and the alarm stands for some backends. fault may be empty."""
        if failed - self.standing and not fault:
            raise Failure(HELD, "rollback", f"{where} has the alarm rollback-failed for "
                          f"{' and '.join(sorted(failed))}, and no fault was injected")
        self.given += len(failed - self.named)
        self.named |= failed
        self.standing = failed

    def is_of(self, key: str, backends: set[str]) -> bool:
        return bool(backends.intersection(self.backends.get(key.split()[0], ())))

    def covers(self, key: str) -> bool:
        """Whether a fact may differ from the configuration now."""
        return self.is_of(key, self.named) or (key in self.owed and self.is_of(key, self.standing))

    def end_step(self, differing: set[str]) -> None:
        """Keep the excuse for those facts alone that differ now and have no other excuse."""
        self.owed = {key for key in differing if self.covers(key)}
        self.named.clear()
