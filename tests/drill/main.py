"""A seeded, random bad day on two guests with the real engines; see README.md."""

import argparse
import collections
import concurrent.futures
import dataclasses
import importlib
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any, Optional

import day
from machines import BUILD, HERE, SOURCE
from plan import Odds, Step, parse, shrink

USUAL_SCENE = "pair"
RARE_SCENES = {5: "sanlock", 0: "dlm"}  # by the last digit of the seed
# Each of these has a program SCENE_day.py.
GROUP_SCENE, LIMITS_SCENE, ECMP_SCENE = OWN_SCENES = "group", "limits", "ecmp"

interrupted = threading.Event()  # all days have to end


@dataclasses.dataclass
class Outcome:
    """How a day has ended."""

    failure: str
    signature: str  # the same for the same fault; empty if a shorter list is not worth a search
    taken: list[tuple[str, list[str]]]  # steps, each with its commands
    counts: dict[str, int]  # of the steps, by kind
    processor: float = 0  # seconds that the guests and the drill have computed
    excuses: int = 0  # how often the alarm rollback-failed has excused an engine

    @property
    def steps(self) -> list[Step]:
        return [Step.parse(line) for line, _ in self.taken]

    def listing(self, scene: str) -> str:
        """A file for --replay."""
        return f"scene {scene}\n" + "".join(
            f"{line}\n" + "".join(f"    # {command}\n" for command in commands)
            for line, commands in self.taken)


def scene_of(seed: int) -> str:
    return RARE_SCENES.get(seed % 10, USUAL_SCENE)


def odds_of(scene: str) -> dict[str, Odds]:
    if scene not in OWN_SCENES:
        return day.odds_of(scene)
    odds: dict[str, Odds] = importlib.import_module(f"{scene}_day").ODDS  # 'group' needs pytest
    return odds


def command_of(scene: str, folder: str) -> list[str]:
    """The program that plays a day."""
    program = [sys.executable, str(HERE / (f"{scene}_day.py" if scene in OWN_SCENES else "day.py"))]
    if scene == LIMITS_SCENE:
        return [str(SOURCE / "tools" / "lab"), "-q", "-m", "1G", "-t", "86400", "-s", folder, "--",
                *program, folder]
    if scene == ECMP_SCENE:
        return [str(SOURCE / "tools" / "lab"), "-u", "-m", "1G", "-t", "86400", "-s", folder, "--",
                *program, folder]
    return ["unshare", "--net", *program, folder]


def play(order: dict[str, Any], logs: Path, keep: bool = False) -> Outcome:
    """Run day.py. The logs of a day that fails are copied to a folder."""
    memory = "/dev/shm" if shutil.disk_usage("/dev/shm").free > 2 << 30 else None  # quick fsync()
    with tempfile.TemporaryDirectory(prefix="noria-drill.", dir=memory,
                                     ignore_cleanup_errors=True) as at:
        folder = Path(at)
        (folder / "logs").mkdir()
        (folder / "order.json").write_text(json.dumps(order))
        with subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command_of(order["scene"], at)],
                              start_new_session=True,
                              env={**os.environ, "NORIA_BUILD": str(BUILD)}) as done:
            while done.poll() is None:
                if interrupted.wait(0.5):
                    os.killpg(done.pid, signal.SIGTERM)
                    os.killpg(done.pid, signal.SIGCONT)  # a step may have stopped an agent
                    raise KeyboardInterrupt
        outcome = Outcome(f"the drill itself has ended with status {done.returncode}", "", [], {}) \
            if done.returncode else Outcome(**json.loads((folder / "outcome.json").read_text()))
        if outcome.failure or keep:
            shutil.copytree(folder / "logs", logs, dirs_exist_ok=True)
            (logs / "steps").write_text(outcome.listing(order["scene"]))
    return outcome


def find_shortest(order: dict[str, Any], failed: Outcome, logs: Path, seconds: int) -> Outcome:
    """The shortest day with the same fault that some trials find; its logs go to logs/shortest."""
    deadline = time.monotonic() + seconds
    best = failed

    def fails(steps: list[Step]) -> bool:
        nonlocal best
        trial = play({**order, "steps": [str(step) for step in steps]}, logs / "trial")
        same = trial.signature == failed.signature
        if same:
            best = trial
            shutil.copytree(logs / "trial", logs / "shortest", dirs_exist_ok=True)
        shutil.rmtree(logs / "trial", ignore_errors=True)
        return same

    if failed.signature:
        shrink(failed.steps, fails, lambda: time.monotonic() < deadline)
    return best


def drill(name: str, order: dict[str, Any], options: argparse.Namespace) -> Outcome:
    """Play one day, and print how it has ended."""
    begun = time.monotonic()
    logs = options.logs / name.replace(" ", "-")
    shutil.rmtree(logs, ignore_errors=True)
    outcome = play(order, logs, options.keep)
    engines = collections.Counter(step.kind.split("-")[0] for step in outcome.steps)
    print(f"{name} ({order['scene']}): {'FAILED' if outcome.failure else 'passed'} after "
          f"{len(outcome.taken)} steps in {time.monotonic() - begun:.0f} s "
          f"({outcome.processor:.0f} s of processor time); "
          f"{len(outcome.counts)} of {len(odds_of(order['scene']))} kinds; "
          f"{outcome.excuses} excuses; "
          + ", ".join(f"{engine} {count}" for engine, count in sorted(engines.items()))
          + (f"\n  {outcome.failure}\n  logs: {logs}" if outcome.failure else ""), flush=True)
    if outcome.failure and options.shrink:
        best = find_shortest(order, outcome, logs, options.shrink)
        file = logs / ("steps" if best is outcome else "shortest/steps")
        print(f"{name}: the shortest list found has {len(best.taken)} steps: "
              f"tools/drill --replay {file}\n{best.listing(order['scene'])}", end="", flush=True)
    return outcome


def parse_seeds(text: str) -> list[int]:
    """'1-3,7' is 1, 2, 3 and 7."""
    ranges = [part.split("-", 1) for part in text.split(",")]
    seeds = [seed for ends in ranges for seed in range(int(ends[0]), int(ends[-1]) + 1)]
    if not seeds:
        raise ValueError(text)
    return list(dict.fromkeys(seeds))


def read_steps(file: Path) -> dict[str, Any]:
    """The order for a file of steps."""
    scene, steps = parse(file.read_text())
    if scene not in list_scenes():
        raise ValueError(f"there is no scene {scene}")
    odds = odds_of(scene)
    for step in steps:
        if step.kind not in odds:
            raise ValueError(f"the scene {scene} has no step {step.kind}")
        choices, given = odds[step.kind].choices, dict(step.arguments)
        if set(given) != set(choices) or any(given[name] not in choices[name] for name in given):
            raise ValueError(f"'{step}' is wrong; the step is: {usage_of(step.kind, choices)}")
    return {"scene": scene, "steps": [str(step) for step in steps]}


def list_scenes() -> list[str]:
    scenes = {scene + day.NO_GROUP * engine.needs_group
              for engine in day.find_engines() for scene in engine.scenes}
    return sorted({*OWN_SCENES, *scenes})


def usage_of(kind: str, choices: Any) -> str:
    return " ".join([kind, *(f"{name}={'|'.join(dict.fromkeys(values))}"
                             for name, values in choices.items())])


def make_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="tools/drill", description=__doc__, epilog="NORIA_BUILD "
                                     "names the build to try (default: build/release).")
    add = parser.add_argument
    add("--seeds", type=parse_seeds, default=[1], help="such as 7, 1-30 or 1-3,7 (default: 1)")
    add("--steps", type=int, default=100, help="of each seed (default: 100)")
    add("--jobs", type=int, default=1, help="seeds side by side; 2 for each processor are good")
    add("--scene", choices=list_scenes(), help="for all seeds (default: each seed chooses)")
    add("--without", action="append", default=[], metavar="WORD",
        help="leave out the steps whose line has this word; may be repeated")
    add("--shrink", type=int, default=300, metavar="SECONDS",
        help="how long to search for a shorter list after a failure; 0: not at all (default: 300)")
    add("--replay", type=Path, metavar="FILE", help="take the steps of a file, not of seeds")
    add("--logs", type=Path, metavar="FOLDER", help="for logs (default: a new one in /tmp)")
    add("--keep", action="store_true", help="keep the logs of seeds that pass, too")
    add("--unit", action="store_true", help="run the agents in the shipped unit; for the scene "
        "directors, and for the scene group in a guest: tools/lab -u -m 2G -- tools/drill ...")
    add("--list", action="store_true", help="print the kinds of steps of the scene, and end")
    return parser


def main(arguments: Optional[list[str]] = None) -> int:
    parser = make_parser()
    options = parser.parse_args(arguments)
    if options.list:
        for kind, odds in sorted(odds_of(options.scene or USUAL_SCENE).items()):
            print(usage_of(kind, odds.choices))
        return 0
    try:
        orders = {"replay": read_steps(options.replay)} if options.replay else {
            f"seed {seed}": {"scene": options.scene or scene_of(seed), "seed": seed,
                             "count": options.steps} for seed in options.seeds}
    except (OSError, ValueError) as error:
        parser.error(f"{options.replay}: {error}")
    if os.geteuid() != 0:
        parser.error("the lab needs root")
    scenes = {order["scene"].removesuffix(day.NO_GROUP) for order in orders.values()}
    in_guest = os.environ.get("LAB_KIND") == "uml"
    if options.unit and scenes != {GROUP_SCENE if in_guest else "directors"}:
        parser.error("--unit is for the scene directors, or for group in a guest of tools/lab -u")
    if in_guest and options.jobs != 1:
        parser.error("a guest takes one job: its days would share the clock and the mounts")
    if not (BUILD / "noriad").exists():
        parser.error(f"there is no {BUILD}/noriad: build it, or name a build by NORIA_BUILD")
    options.logs = options.logs or Path(tempfile.gettempdir()) / f"noria-drill-logs.{os.getpid()}"
    # The rare scenes wait most, so they begin first.
    names = sorted(orders, key=lambda name: bool(orders[name]["scene"] == USUAL_SCENE))
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    pool = concurrent.futures.ThreadPoolExecutor(max(1, options.jobs))
    try:
        outcomes = list(pool.map(lambda name: drill(
            name, {**orders[name], "without": options.without, "unit": options.unit},
            options), names))
    except KeyboardInterrupt:
        interrupted.set()
        pool.shutdown(cancel_futures=True)
        return 130
    counts = sum((collections.Counter(outcome.counts) for outcome in outcomes),
                 collections.Counter[str]())
    print("steps taken:", ", ".join(f"{kind} {count}" for kind, count in sorted(counts.items())))
    print("excuses by the alarm rollback-failed:", sum(outcome.excuses for outcome in outcomes))
    failed = sum(bool(outcome.failure) for outcome in outcomes)
    print(f"{len(outcomes) - failed} passed, {failed} failed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
