"""What an engine of the drill works with: nodes, steps, and the terms of the four checks."""

import dataclasses
import shlex
import time
from pathlib import Path
from typing import Any, Callable, Iterator, Optional, Sequence, TypeVar

from guest import TIMED_OUT
from machines import Answer, Disk, Rack, Machine
from plan import Odds
from sharing import MEMBER_VALUES, OVERRIDDEN, shared_part

NODES = ("1", "2")
DATA, HELD, TOLD, STUCK = "1 data", "2 configuration", "3 alarm", "4 stuck"  # the four checks
SERVED = "5 service"  # a further one, of scenes with clients

Configuration = dict[str, str]  # the words of 'noria set' up to a leaf, and the leaf's value
Method = TypeVar("Method", bound=Callable[..., None])


class Failure(Exception):
    """A check has failed. Failures with the same check and topic count as the same fault."""

    def __init__(self, check: str, topic: str, text: str) -> None:
        super().__init__(f"check {check}: {text}")
        self.check, self.topic = check, topic


class NotNow(Exception):
    """A step makes no sense in the present state, or would not be fair."""


def need(condition: object) -> None:
    """Leave a step out unless a condition holds. Call it before the step changes anything."""
    if not condition:
        raise NotNow


def step(weight: float, **choices: Sequence[str]) -> Callable[[Method], Method]:
    """Make a method of an engine a kind of step. The argument 'node' arrives as a Node."""
    def mark(method: Method) -> Method:
        setattr(method, "odds", Odds(weight, choices))
        return method
    return mark


@dataclasses.dataclass(frozen=True)
class Fact:
    """An engine's actual value and the configured value; wanted=None accepts any value."""

    wanted: Optional[str]
    held: str
    delay: int = 10  # seconds that the agent may need to put it right by itself

    @property
    def differs(self) -> bool:
        return self.wanted is not None and self.wanted != self.held


@dataclasses.dataclass(frozen=True)
class Outage:
    """A service is out of reach or not redundant, and a node can know it.

    One of the alarms has to stand for the subject within the delay, in seconds. Without alarms, as
    after an order, the exit status of noria is enough.
    """

    subject: str
    text: str
    alarms: tuple[str, ...] = ()
    delay: int = 5


@dataclasses.dataclass(frozen=True)
class Complaint:
    """What is wrong now; it is a failure if it lasts longer than the patience, in seconds."""

    check: str
    topic: str
    text: str
    patience: float


@dataclasses.dataclass
class Mount:
    """A mounted file system; without files and use if it cannot be read."""

    device: str
    point: str
    type: str
    options: list[str]
    files: dict[str, int] = dataclasses.field(default_factory=dict)  # checksums by name
    used: int = 0  # percent
    error: str = ""

    @property
    def works(self) -> bool:
        return not self.error and not {"ro", "emergency_ro", "shutdown"} & set(self.options)


class Node:
    """A guest, with the configuration that the drill committed and the state last read."""

    def __init__(self, machine: Machine, world: "World") -> None:
        self.machine, self.world = machine, world
        self.name, self.number = machine.name, machine.number
        self.managed = False  # its agent runs
        self.off_duty = ""  # as a member of the device group: 'handed-over' or 'maintenance'
        self.returned_unheard = False  # no other member has heard of the end of its maintenance
        self.configuration: Configuration = {}
        self.texts: dict[str, str] = {}  # of the engines' patterns, by path
        self.mounts: list[Mount] = []
        self.programs: set[str] = set()  # those of spawn() that run
        self.facts: dict[str, Fact] = {}  # after the step before
        self.excused: list[str] = []  # beginnings of facts that this step may change at will
        self.touched = False  # this step has done something here
        self.deeds = 0  # counts all that was done here

    @property
    def on(self) -> bool:
        return self.machine.on

    @property
    def others(self) -> list["Node"]:
        return [node for node in self.world.nodes if node is not self]

    @property
    def peer(self) -> "Node":
        """The other node; of several, the first that is in the best state."""
        return max(self.others, key=lambda node: (node.managed, node.on))

    @property
    def reach(self) -> list["Node"]:
        """The nodes on which a commit of this node takes effect at once."""
        return [self, *self.others] if self.world.grouped and self.world.in_touch else [self]

    @property
    def may_share(self) -> bool:
        """Whether a commit of shared settings is safe from a conflict with one of the peer."""
        return not self.world.grouped or shared_part(self.peer.configuration) == self.world.agreed

    def qualify(self, path: str) -> str:
        """The words by which this node sets a leaf: in a group, some are member values."""
        own = path in MEMBER_VALUES and (path not in OVERRIDDEN or path in self.configuration)
        return f"--member {self.name} {path}" if self.world.grouped and own else path

    def note(self, text: str) -> None:
        self.touched = True
        for node in self.reach:
            node.deeds += 1
        self.world.note(f"{self.name}: {text}")

    def note_answer(self, answer: Answer) -> Answer:
        if not answer.ok:
            self.world.note(f"  status {answer.status}: {' '.join(answer.text.split())[-500:]}")
        if answer.status == TIMED_OUT:
            raise Failure(STUCK, "hangs", f"a command hangs on {self.name}")
        return answer

    def run(self, line: str) -> Answer:
        """Run a command of the engine's own, as an operator would."""
        self.note(line)
        self.world.fault = line
        return self.note_answer(self.machine.run(*shlex.split(line)))

    def noria(self, *words: str) -> Answer:
        self.note(f"noria {' '.join(words)}")
        return self.note_answer(self.machine.noria(*words))

    def must(self, *words: str) -> Answer:
        """Run a command of noria that the documentation promises to work now."""
        answer = self.noria(*words)
        if not answer.ok:
            raise Failure(STUCK, words[0], f"{self.name} refuses '{' '.join(words)}': "
                          f"{answer.text.strip()}")
        return answer

    def call(self, words: str) -> Answer:
        """Call an action."""
        self.note(f"noria call {words}")
        return self.note_answer(self.machine.noria("call", *shlex.split(words)))

    def must_call(self, words: str) -> None:
        """Call an action that the documentation promises to work now."""
        answer = self.call(words)
        if not answer.ok:
            raise Failure(STUCK, words, f"{self.name} refuses '{words}': {answer.text.strip()}")

    def configure(self, *lines: str) -> Answer:
        """Give lines to 'noria configure', which stops at the first that fails."""
        for line in lines:
            self.note(f"noria {line}")
        return self.note_answer(self.machine.noria("configure", text="\n".join(lines) + "\n"))

    def hold(self, point: str) -> None:
        """Keep a file system busy by a process, as soon as it is mounted."""
        self.note(f"(a process enters {point} and stays)")
        self.world.fault = f"{point} is busy"
        self.machine.spawn(f"holder {point}", "bash", "-c",
                           f"until cd {point}/lost+found 2>&-; do read -t 0.02; done; read")

    @property
    def holders(self) -> list[str]:
        return sorted(name for name in self.programs if name.startswith("holder "))

    def release(self) -> None:
        for name in self.holders:
            self.note(f"(the process in {name.split()[1]} ends)")
            self.machine.kill(name)
            self.programs.discard(name)

    def excuse(self, beginning: str) -> None:
        """This step makes the engine differ from the configuration, in facts that begin so."""
        self.excused.append(beginning)

    def insist(self, beginning: str) -> None:
        """After this step, facts that begin so are as configured, whatever they were before."""
        self.facts = {key: fact for key, fact in self.facts.items()
                      if not key.startswith(beginning)}


class Engine:
    """An engine's steps (methods marked by @step) and its share of the checks.

    The checks use what see() has noted, which comes from the engine's own tools and the kernel.
    """

    name = ""  # the first word of its steps
    backends: tuple[str, ...] = ()  # those of the agent whose work its facts show
    scenes: tuple[str, ...] = ()  # the scenes that use this engine; empty means all scenes
    needs_group = False  # it is left out if the nodes are no device group
    knows_duty = True  # its checks allow for a member's hand-over and maintenance
    disks: tuple[Disk, ...] = ()
    patterns: tuple[str, ...] = ()  # files of a guest that are read at each look
    evening: tuple[str, ...] = ()  # steps that mend everything at the end of the day

    def __init__(self, world: "World") -> None:
        self.world = world

    def prepare(self, node: Node) -> None:
        """Prepare a guest after each boot, before its agent starts."""

    def set_up(self) -> None:
        """Configure both nodes, in the morning."""

    def commands(self, node: Node) -> dict[str, list[str]]:
        """What to run for the next look, by names of the engine's choice."""
        return {}

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        """Note a node's state. A node that is off has no outputs, texts or mounts."""

    def conclude(self) -> None:
        """Update the model when both nodes have been seen."""

    def summary(self) -> str:
        """The state in a line, for the log."""
        return ""

    def unsettled(self) -> Iterator[str]:
        """What the engine is still doing by itself; the next step waits for it."""
        yield from ()

    def losses(self) -> Iterator[str]:
        """Check 1: files that are gone without a word that excuses it."""
        yield from ()

    def facts(self, node: Node) -> dict[str, Fact]:
        """Check 2: what the engine holds. The keys begin with the engine's name."""
        return {}

    def outages(self, node: Node) -> Iterator[Outage]:
        """Check 3: what this node has to report."""
        yield from ()

    def complaints(self) -> Iterator[Complaint]:
        """What else is wrong, by any check. A complaint lasts as long as its text is the same."""
        yield from ()

    def is_fit(self, node: Node) -> Optional[bool]:
        """Whether a node could serve the VRRP address, maintenance aside; None if that is open."""
        return None

    def unserved(self, ready: Node) -> Iterator[str]:
        """Check 5: what clients lack, though a member says that it is ready."""
        yield from ()

    def spoil(self, node: Node) -> Configuration:
        """Settings that pass validation and fail when applied now; none if there are no such."""
        return {}

    def allows(self, fault: str, node: Node) -> bool:
        """Whether 'power-off', 'boot', 'reinstall' or 'separate' is a fair step now.

        For 'hand-over' and 'maintenance': whether all of the node's work can leave it.
        """
        return True

    def lose_system(self, node: Node, blank: bool) -> None:
        """The node is off and has lost its system; with blank, also the disks that have a copy."""

    def admit(self, node: Node) -> None:
        """A node that was installed anew has booted, and has no configuration yet."""

    def end_own_orders(self, node: Node) -> None:
        """'noria group take-back' has ended the orders on a node's own role."""


class World:
    """The nodes, the engines, and the record of the day."""

    check: Callable[[], None]  # wait until all has settled, and run the four checks
    excuse_rollback: Callable[[Node], bool]  # Checks.excuse_rollback()
    is_excused: Callable[[Node, str], bool]  # Checks.is_excused()
    look: Callable[[], None]  # bring all that the nodes and engines have seen up to date

    def __init__(self, lab: Rack, scene: str, without: Sequence[str]) -> None:
        self.lab, self.scene, self.without = lab, scene, without
        self.folder: Path = lab.folder
        self.nodes = [Node(machine, self) for machine in lab.machines]
        self.engines: list[Engine] = []
        self.separated = False  # the switch passes nothing between the nodes
        self.grouped = False  # the nodes are a device group
        self.in_sync = False  # both members have said so at the last look
        self.agreed: Configuration = {}  # the shared settings when the members were last in sync
        self.fault = ""  # one that this step has injected, or that an earlier step has left
        self.heading = "the morning"  # of the present step, in the log
        self.commands: list[str] = []  # of the present step
        self.seen_at = 0.0  # when the last look began; 0 if something was done since
        self.serial = 0
        self.log = open(self.folder / "logs" / "commands", "a", buffering=1, encoding="utf-8")

    @property
    def in_touch(self) -> bool:
        """Whether all agents run and can reach each other."""
        return not self.separated and all(node.managed for node in self.nodes)

    @property
    def may_lose_agent(self) -> bool:
        """Whether half of the agents stay, as a group needs for its commits."""
        return len(self.nodes) == 2 or self.in_touch

    def wait_for_group(self) -> None:
        """Wait until members that are in touch are in sync."""
        deadline = time.monotonic() + 90
        while self.grouped and self.in_touch:
            self.look()
            if self.in_sync:
                return
            if time.monotonic() > deadline:
                raise Failure(STUCK, "group", "the members do not become in sync")
            time.sleep(1)

    def note(self, text: str) -> None:
        if not self.commands:
            self.trace(self.heading)
        self.commands.append(text)
        self.seen_at = 0
        self.trace(f"  {text}")

    def trace(self, text: Any) -> None:
        """Write to the log alone."""
        now = time.time()
        print(f"{time.strftime('%T', time.gmtime(now))}.{int(now % 1 * 10)}", text, file=self.log)

    def next_number(self) -> int:
        self.serial += 1
        return self.serial

    def start_agent(self, node: Node) -> None:
        node.note("(the agent starts)")
        if not node.machine.start_agent():
            raise Failure(STUCK, "start", f"the agent of {node.name} does not start")
        node.managed = True

    def kill_agent(self, node: Node) -> None:
        node.note("(the agent is killed)")
        self.fault = "an agent was killed"
        node.managed = False
        node.machine.forget_crashes()
        node.machine.kill("agent")

    def power_off(self, node: Node) -> None:
        node.note("(the power fails)")
        self.fault = "the power has failed"
        node.managed = False
        node.peer.touched = True
        node.machine.switch_off()
        self.look()

    def boot(self, node: Node) -> None:
        if not node.on:
            node.note("(it boots)")
            node.machine.switch_on()
        for engine in self.engines:
            engine.prepare(node)
        self.start_agent(node)
