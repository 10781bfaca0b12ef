"""Plays the same events on a pair with plain keepalived and on pairs with Noria, and compares."""

import argparse
import concurrent.futures
import os
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

import rule
from events import EVENTS
from kinds import KINDS
from rigs import BUILD, TESTS, Run, install
from sides import SIDES


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WORD", default=os.getenv("ONLY", "").split(),
                        help="play only these: " + ", ".join([*SIDES, *KINDS, *EVENTS]))
    parser.add_argument("--rigs", type=int, default=3 * len(os.sched_getaffinity(0)),
                        help="how many pairs run side by side (three for each processor); "
                             "half as many with a proxy")
    parser.add_argument("--events", type=int, default=9, help="the most events on one pair (9)")
    parser.add_argument("--logs", type=Path, help="keep the logs and results.json in this folder")
    arguments = parser.parse_args()
    if unknown := set(arguments.words) - {*SIDES, *KINDS, *EVENTS}:
        parser.error(f"no side, kind or event is named {', '.join(unknown)}; see --help")
    return arguments


def guess_length(rig):
    """A moved director learns connections for half a minute before each of its returns."""
    kind, side, names = rig
    return (1 + len(names)) * (2 if side == "moved" and KINDS[kind].is_director else 1)


def plan_rigs(words, most):
    """The kind, the side and the events of each rig, the longest first."""
    def chosen(names):
        return [name for name in names if name in words] or list(names)
    rigs = []
    for kind in chosen(KINDS):
        for side in chosen(SIDES):
            names = [name for name in chosen(EVENTS) if kind in EVENTS[name].kinds and
                     not (EVENTS[name].only_noria and side == rule.PEER)]
            alone = [name for name in names if EVENTS[name].from_last_release]
            shared = [name for name in names if name not in alone]
            count = -(-len(shared) // most)
            rigs += [(kind, side, shared[first::count]) for first in range(count)]
            rigs += [(kind, side, [name]) for name in alone]
    return sorted(rigs, key=guess_length, reverse=True)


def play(run, kind, side, names):
    run.play("last" if EVENTS[names[0]].from_last_release else "this", [kind, side], names)


def main():
    arguments = parse_arguments()
    rigs = plan_rigs(arguments.words, arguments.events)
    if not rigs:
        sys.exit("No such event is played on such a pair.")
    folder = (arguments.logs or Path(tempfile.mkdtemp(prefix="noria-twin."))).resolve()
    folder.mkdir(parents=True, exist_ok=True)
    install(BUILD, folder / "this")
    if any(EVENTS[names[0]].from_last_release for _, _, names in rigs):
        tree = subprocess.check_output([TESTS / "released" / "build", "last"], text=True).strip()
        install(Path(tree, "build", "release"), folder / "last")
    run = Run(folder, "play.py")
    # A proxy answers in the guest itself, so its clients notice each moment without a processor.
    for of_directors, at_once in ((True, arguments.rigs), (False, max(1, arguments.rigs // 2))):
        with concurrent.futures.ThreadPoolExecutor(at_once) as threads:
            list(threads.map(lambda rig: play(run, *rig), [
                rig for rig in rigs if KINDS[rig[0]].is_director == of_directors]))
    run.save()
    holds = rule.report(run.results)
    if not holds:
        print(f"The logs are in {folder}.", file=sys.stderr)
    elif not arguments.logs:
        shutil.rmtree(folder)
    return not holds


if __name__ == "__main__":
    sys.exit(main())
