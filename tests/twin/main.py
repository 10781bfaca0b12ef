"""Plays the same events on a pair with tuned keepalived and on pairs with Noria, and compares."""

import argparse
import concurrent.futures
import os
import shutil
import subprocess
import sys
import tempfile
import threading
from pathlib import Path

import rule
from events import EVENTS
from kinds import KINDS
from plan import plan_rigs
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


class Comparison(Run):
    """Prints each row of the table as soon as all its sides have played."""

    def __init__(self, folder, rigs):
        super().__init__(folder, "play.py")
        self.missing = {(kind, name, side) for kind, side, names in rigs for name in names}
        self.noting = threading.Lock()

    def note(self, words, name, result, folder):
        kind, side = words
        with self.noting:
            super().note(words, name, result, folder)
            self.save()
            self.missing.remove((kind, name, side))
            if not any((kind, name, other) in self.missing for other in SIDES):
                print(rule.format_row(self.results, kind, name), flush=True)


def play(run, kind, side, names):
    run.play("last" if EVENTS[names[0]].from_last_release else "this", [kind, side], names)


def play_rigs(run, rigs, at_once):
    with concurrent.futures.ThreadPoolExecutor(at_once) as threads:
        list(threads.map(lambda rig: play(run, *rig), rigs))


def replay_doubtful(run):
    for kind, name in rule.find_doubtful(run.results):
        sides = [side for side in SIDES if (kind, name, side) in run.results]
        print(f"Played again, beside no other event: {kind} {name}.", flush=True)
        run.missing = {(kind, name, side) for side in sides}
        play_rigs(run, [(kind, side, [name]) for side in sides], len(sides))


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
    run = Comparison(folder, rigs)
    print(rule.format_head(), flush=True)
    # A proxy answers in the guest itself, so its clients notice each moment without a processor.
    for has_proxy, at_once in ((False, arguments.rigs), (True, max(1, arguments.rigs // 2))):
        play_rigs(run, [rig for rig in rigs if KINDS[rig[0]].has_proxy == has_proxy], at_once)
    replay_doubtful(run)
    print()
    holds = rule.report(run.results)
    if not holds:
        print(f"The logs are in {folder}.", file=sys.stderr)
    elif not arguments.logs:
        shutil.rmtree(folder)
    return not holds


if __name__ == "__main__":
    sys.exit(main())
