"""Plays the same events on a pair with plain keepalived and on pairs with Noria, and compares."""

import argparse
import concurrent.futures
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

import rule
from events import EVENTS
from kinds import KINDS
from sides import SIDES

HERE = Path(__file__).resolve().parent
TESTS = HERE.parent
BUILD = Path(os.environ.get("NORIA_BUILD", TESTS.parent / "build" / "release"))
# All that a rig has started ends with it, and the rig ends with this program.
ISOLATED = ("setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--fork", "--mount-proc",
            "--kill-child")
STAGGER = 8  # seconds between the starts of two rigs: a set-up needs most of a processor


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


def install(build, folder):
    """The guests run a copy, so a new build does not disturb them."""
    subprocess.run(["cmake", "--install", build], env={**os.environ, "DESTDIR": str(folder)},
                   check=True, stdout=subprocess.DEVNULL, umask=0o022)


class Run:
    """The rigs of one run, and their results."""

    def __init__(self, folder):
        self.folder, self.results, self.turn = folder, {}, threading.Lock()
        self.next_start = 0

    def play_on_new_pair(self, kind, side, names):
        """Returns the events that are left because an earlier one has spoilt the pair."""
        with self.turn:
            time.sleep(max(0, self.next_start - time.monotonic()))
            self.next_start = time.monotonic() + STAGGER
        folder = Path(tempfile.mkdtemp(prefix=f"{kind}.{side}.", dir=self.folder))
        installation = self.folder / ("last" if EVENTS[names[0]].from_last_release else "this")
        environment = {
            **os.environ, "NORIA_BUILD": str(installation / "usr"),
            "PYTHONPATH": ":".join(str(TESTS / one) for one in ("drill", "system", "bench"))}
        with open(folder / "log", "wb") as log, subprocess.Popen(
                [*ISOLATED, sys.executable, HERE / "play.py", folder, installation, kind, side,
                 *names], env=environment, stdout=subprocess.PIPE, stderr=log) as rig:
            lines = (self.note((kind, name, side), json.loads(line), folder)
                     for name, line in zip(names, rig.stdout))
            played = len(list(lines))
        if rig.returncode and played < len(names):
            self.note((kind, names[played], side), {"error": "the rig has crashed"}, folder)
            played += 1
        return names[played:]

    def note(self, key, result, folder):
        self.results[key] = result
        print(f"{folder.name} {key[1]}: {json.dumps(result)}", file=sys.stderr, flush=True)

    def play(self, rig):
        kind, side, names = rig
        while names:
            names = self.play_on_new_pair(kind, side, names)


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
    run = Run(folder)
    # A proxy answers in the guest itself, so its clients notice each moment without a processor.
    for of_directors, at_once in ((True, arguments.rigs), (False, max(1, arguments.rigs // 2))):
        with concurrent.futures.ThreadPoolExecutor(at_once) as threads:
            list(threads.map(run.play, [rig for rig in rigs
                                        if KINDS[rig[0]].is_director == of_directors]))
    (folder / "results.json").write_text(json.dumps(
        {" ".join(key): result for key, result in run.results.items()}, indent=1))
    holds = rule.report(run.results)
    if not holds:
        print(f"The logs are in {folder}.", file=sys.stderr)
    elif not arguments.logs:
        shutil.rmtree(folder)
    return not holds


if __name__ == "__main__":
    sys.exit(main())
