"""Runs the rigs of a twin. A rig is a pair of guests, on which a program plays some events."""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

from processors import balance

HERE = Path(__file__).resolve().parent
TESTS = HERE.parent
BUILD = Path(os.environ.get("NORIA_BUILD", TESTS.parent / "build" / "release"))
MODULES = ":".join(str(TESTS / one) for one in ("drill", "system", "bench"))  # that a rig imports
# All that a rig has started ends with it, and the rig ends with this program.
ISOLATED = ("setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--fork", "--mount-proc",
            "--kill-child")
STAGGER = 8  # seconds between the starts of two rigs: a set-up needs most of a processor


def install(build, folder, prefix=()):
    """The guests run a copy, so a new build does not disturb them. A prefix chooses the Debian."""
    subprocess.run([*prefix, "env", f"DESTDIR={folder}", "cmake", "--install", build],
                   check=True, stdout=subprocess.DEVNULL, umask=0o022)


class Run:
    """The rigs of one run, and their results. A result's key ends with the event and the side."""

    def __init__(self, folder, program):
        self.folder, self.program = folder, HERE / program
        self.results, self.turn = {}, threading.Lock()
        self.next_start = 0
        threading.Thread(target=balance, daemon=True).start()

    def play_on_new_pair(self, installation, words, names):
        """Returns the events that are left because an earlier one has spoilt the pair."""
        with self.turn:
            time.sleep(max(0, self.next_start - time.monotonic()))
            self.next_start = time.monotonic() + STAGGER
        folder = Path(tempfile.mkdtemp(prefix=".".join([*words, ""]), dir=self.folder))
        environment = {**os.environ, "NORIA_BUILD": str(installation / "usr"),
                       "PYTHONPATH": MODULES}
        with open(folder / "log", "wb") as log, subprocess.Popen(
                [*ISOLATED, sys.executable, self.program, folder, installation, *words, *names],
                env=environment, stdout=subprocess.PIPE, stderr=log) as rig:
            lines = (self.note(words, name, json.loads(line), folder)
                     for name, line in zip(names, rig.stdout))
            played = len(list(lines))
        if rig.returncode and played < len(names):
            self.note(words, names[played], {"error": "the rig has crashed"}, folder)
            played += 1
        return names[played:]

    def note(self, words, name, result, folder):
        self.results[*words[:-1], name, words[-1]] = result
        print(f"{folder.name} {name}: {json.dumps(result)}", file=sys.stderr, flush=True)

    def play(self, installation, words, names):
        """The words are the program's first arguments: the kind, if any, and the side."""
        while names:
            names = self.play_on_new_pair(self.folder / installation, words, names)

    def save(self):
        (self.folder / "results.json").write_text(json.dumps(
            {" ".join(key): result for key, result in self.results.items()}, indent=1))


def choose(words, names):
    """The names that are among the words of the command line, or else all names."""
    return [name for name in names if name in words] or list(names)


def conduct(program, logs, play, report):
    """Have `play` fill a run of this tree's build, and `report` judge it. Return an exit status.

    Without a folder for the logs, they are kept only after a failure.
    """
    folder = (logs or Path(tempfile.mkdtemp(prefix="noria-twin."))).resolve()
    folder.mkdir(parents=True, exist_ok=True)
    install(BUILD, folder / "this")
    run = Run(folder, program)
    play(run)
    run.save()
    holds = report(run.results)
    if not holds:
        print(f"The logs are in {folder}.", file=sys.stderr)
    elif not logs:
        shutil.rmtree(folder)
    return int(not holds)
