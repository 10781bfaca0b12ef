"""One day: boots the guests, takes the steps, and checks after each.

main.py runs this program in a network namespace of its own. The one argument is a folder with the
file order.json; the outcome goes into outcome.json there.
"""

import collections
import contextlib
import importlib
import inspect
import json
import os
import sys
import time
import traceback
from pathlib import Path
from typing import Any, Callable, Iterable, Sequence

from checks import Checks
from machines import HERE, Rack, Machine, Unreachable
from plan import Odds, Step, draw
from world import NODES, STUCK, Engine, Failure, NotNow, World

AFTERMATH = 5  # seconds for what the agent does in the background after the last step of a list
NO_GROUP = "-no-group"  # behind the name of a scene: its nodes do not form a device group
THREE = "-three"  # in the name of a scene: it has a third node


def find_engines() -> list[type[Engine]]:
    """The engines of all files in engines/, in the order of the files' names."""
    modules = [importlib.import_module(f"engines.{path.stem}")
               for path in sorted((HERE / "engines").glob("*.py"))]
    return [found for module in modules for found in vars(module).values()
            if inspect.isclass(found) and issubclass(found, Engine)
            and found.__module__ == module.__name__]


def engines_of(scene: str) -> list[type[Engine]]:
    base = scene.removesuffix(NO_GROUP)
    return [engine for engine in find_engines() if not engine.scenes or (
        scene if engine.needs_group else base) in engine.scenes]


def kinds_of(engine: type[Engine]) -> dict[str, Any]:
    """The methods of an engine that are steps, by the names that lists of steps have."""
    return {f"{engine.name}-{name.replace('_', '-')}": method
            for name, method in inspect.getmembers(engine) if hasattr(method, "odds")}


def count_nodes(scene: str) -> int:
    return 3 if THREE in scene else 2


def odds_of(scene: str) -> dict[str, Odds]:
    nodes = tuple(str(number + 1) for number in range(count_nodes(scene)))
    return {kind: Odds(method.odds.weight, {name: nodes if values is NODES else values
                                            for name, values in method.odds.choices.items()})
            for engine in engines_of(scene) for kind, method in kinds_of(engine).items()}


class Day:
    """The steps that were taken, each with its commands."""

    def __init__(self, lab: Rack, scene: str, without: Sequence[str]) -> None:
        self.world = world = World(lab, scene.removesuffix(NO_GROUP), without)
        world.engines = [engine(world) for engine in engines_of(scene)]
        world.grouped = any(engine.needs_group for engine in world.engines)
        self.checks = checks = Checks(world)
        world.check, world.look = checks.check, checks.look
        world.excuse_rollback, world.is_excused = checks.excuse_rollback, checks.is_excused
        self.methods: dict[str, Callable[..., None]] = {
            kind: method.__get__(engine) for engine in world.engines
            for kind, method in kinds_of(type(engine)).items()}
        self.taken: list[tuple[str, list[str]]] = []

    def begin(self) -> None:
        for node in self.world.nodes:
            node.machine.wait_for_boot()
            self.world.boot(node)
        for engine in sorted(self.world.engines, key=lambda engine: not engine.needs_group):
            engine.set_up()
        self.world.check()

    def take(self, step: Step) -> None:
        """Take a step and check, unless the step does not fit the present state."""
        world = self.world
        if any(word in str(step) for word in world.without):
            return
        arguments = {name: world.nodes[int(value) - 1] if name == "node" else value
                     for name, value in step.arguments}
        world.commands = []
        world.heading = f"{len(self.taken) + 1}. {step}"
        self.taken.append((str(step), world.commands))
        try:
            self.methods[step.kind](**arguments)
        except NotNow:
            if not world.commands:
                self.taken.pop()
                for node in world.nodes:
                    node.excused.clear()
                return
        world.check()

    def play(self, steps: Iterable[Step], count: int) -> None:
        for step in steps:
            if len(self.taken) >= count:
                return
            self.take(step)

    def end(self) -> None:
        """Mend everything as the documentation says; then all has to be well."""
        for engine in self.world.engines:
            for line in engine.evening:
                self.take(Step.parse(line))
        self.take(Step("node-all-well"))

    def keep_evidence(self) -> None:
        """Put what both nodes say of themselves among the logs."""
        for node in self.world.nodes:
            with contextlib.suppress(Unreachable), open(
                    self.world.folder / "logs" / f"state.{node.number}", "w") as state:
                print(*node.texts.values(), *node.mounts, *(
                    f"{key}: {fact}" for engine in self.world.engines
                    for key, fact in engine.facts(node).items()), sep="\n", file=state)
                if node.on:
                    for command in ("status", "group", "config"):
                        print(node.machine.noria(command).text, file=state)
                    print(node.machine.run("ps", "-eo", "pid,stat,wchan:20,args").text, file=state)


def count_processor_time(pid: int) -> float:
    """The seconds of a process and all its descendants, living or ended."""
    try:
        ticks = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]
        children = Path(f"/proc/{pid}/task/{pid}/children").read_text().split()
    except OSError:
        return 0
    return sum(map(int, ticks)) / os.sysconf("SC_CLK_TCK") + sum(
        count_processor_time(int(child)) for child in children)


def run(folder: Path, order: dict[str, Any]) -> dict[str, Any]:
    """Play the steps of an order, or those of its seed."""
    scene = order["scene"]
    # unit_machines needs pytest.
    kind = importlib.import_module("unit_machines").UnitMachine if order.get("unit") else Machine
    lab = Rack(folder, [disk for engine in engines_of(scene) for disk in engine.disks],
               count_nodes(scene), kind)
    day = Day(lab, scene, order["without"])
    outcome: dict[str, Any] = {"failure": "", "signature": ""}
    try:
        day.begin()
        if "steps" in order:
            day.play(map(Step.parse, order["steps"]), len(order["steps"]))
            time.sleep(AFTERMATH)
            day.world.check()
        else:
            day.play(draw(order["seed"], odds_of(scene)), order["count"])
            day.end()
    except Failure as failure:
        outcome = {"failure": str(failure), "signature": f"{failure.check}: {failure.topic}"}
    except Unreachable as error:
        outcome = {"failure": f"check {STUCK}: {error}", "signature": "unreachable"}
    except Exception:
        outcome = {"failure": f"the drill itself: {traceback.format_exc()}", "signature": ""}
    if outcome["failure"]:
        day.world.trace(outcome["failure"])
        with contextlib.suppress(Exception):
            day.keep_evidence()
    processor = count_processor_time(os.getpid())
    lab.close()
    counts = collections.Counter(step.split()[0] for step, _ in day.taken)
    return {**outcome, "taken": day.taken, "counts": counts, "processor": processor,
            "excuses": sum(excuses.given for excuses in day.checks.excuses.values())}


def main() -> None:
    folder = Path(sys.argv[1])
    outcome = run(folder, json.loads((folder / "order.json").read_text()))
    (folder / "outcome.json").write_text(json.dumps(outcome))


if __name__ == "__main__":
    main()
