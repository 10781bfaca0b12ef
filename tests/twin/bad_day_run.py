"""One run of the bad day: which cells are played with which build, and what the run reports."""

import math
import subprocess
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import bad_day_laws as laws
import status_law
from bad_day_table import KNOWN, store_best
from rigs import TESTS, install

THIS, LAST = "this", "last"  # the build under test, and the last release


def install_release(folder):
    tree = subprocess.run([TESTS / "released/build", LAST], check=True, text=True,
                          stdout=subprocess.PIPE).stdout.strip()
    install(Path(tree, "build/release"), folder / LAST)


class Table:
    """The chosen cells, and their results. With `release`, the run only stores that release's."""

    def __init__(self, cells, known, release=None):
        self.cells, self.known, self.release = cells, known, release
        self.run, self.began, self.minutes = None, time.monotonic(), {}
        self.first_plays = {}  # the unserved seconds of the cells that are played twice

    def result(self, cell, build=THIS):
        return self.run.results.get((build, cell.column, cell.row), {})

    def list_played(self):
        return [cell for cell in self.cells if "error" not in self.result(cell)]

    def judge(self, cell):
        """The quicker of two plays counts, against the last release's play in this run, if any."""
        result = self.result(cell)
        quicker = min(result["unserved"], self.first_plays.get(cell, math.inf))
        again = self.result(cell, LAST)
        earlier = again["unserved"] if again and laws.is_fair_best(cell, again) else cell.best
        return laws.find_breaches(cell, {**result, "unserved": quicker}, earlier)

    def compare(self, cells):
        return laws.compare_with_known({cell.name: self.judge(cell) for cell in cells}, self.known)

    def is_doubtful(self, cell):
        """Whether the cell has failed, and lost no work. The machine's load may be the cause."""
        result = self.result(cell)
        return "error" in result or (any(self.compare([cell])) and not any(laws.judge_work(result)))

    def describe_play(self, cell):
        return (self.result(cell).get("error")
                or "; ".join(one.text for one in self.judge(cell)) or "no breach")

    def play_row(self, build, row, cells):
        began = time.monotonic()
        self.run.play(build, [build, row], [cell.column for cell in cells])
        self.minutes.setdefault(row, (time.monotonic() - began) / 60)

    def play(self, build, cells, rigs=1, light=()):
        """The cells of a row share a boot. Without the last two arguments, each row plays alone."""
        rows = {}
        for cell in cells:
            rows.setdefault(cell.row, []).append(cell)
        with ThreadPoolExecutor(rigs) as busy, ThreadPoolExecutor(rigs) as idle:
            for job in [(idle if row in light else busy).submit(self.play_row, build, row, ones)
                        for row, ones in rows.items()]:
                job.result()

    def play_all(self, run, rigs=1, light=()):
        """`light` names the rows that need little processor time."""
        self.run = run
        self.play(THIS, self.cells, rigs, light)
        if self.release:
            return
        doubtful = [cell for cell in self.cells if self.is_doubtful(cell)]
        for cell in doubtful:
            print(f"Played again alone: {cell.name}. "
                  f"The first play had: {self.describe_play(cell)}.", flush=True)
            self.first_plays[cell] = self.result(cell).get("unserved", math.inf)
        self.play(THIS, doubtful)
        slower = [cell for cell in self.list_played()
                  if any(breach.law == laws.RELEASES for breach in self.judge(cell))]
        if slower:
            install_release(run.folder)
        for cell in slower:
            print(f"Played with the last release: {cell.name}.", flush=True)
        self.play(LAST, slower)

    def format_cell(self, cell):
        result = self.result(cell)
        if "error" in result:
            return f"{cell.name:46}failed"
        outcomes = ", ".join("done" if one["done"] and not one["undone"] else "stopped"
                             for one in result["commands"])
        broken = " ".join(sorted({breach.law for breach in self.judge(cell)}))
        best = "-" if cell.best is None else f"{cell.best:.0f}"
        return (f"{cell.name:46}{outcomes or '-':18}{result['unserved']:5.0f}{best:>6}  "
                f"{status_law.find_worst([result]):10}{broken or 'blind spot' * cell.blind}")

    def print_table(self):
        print(f"{'row, fault, operation':46}{'commands':15}unserved  best  status    broken laws")
        for cell in self.cells:
            print(self.format_cell(cell).rstrip())
        print(f"\nThe run took {(time.monotonic() - self.began) / 60:.0f} minutes. Each row took: "
              + ", ".join(f"{row} {one:.0f}" for row, one in self.minutes.items()) + ".")
        for cell in self.cells:
            if "error" in (result := self.result(cell)):
                print(f"{cell.name}: {result['error']}")
                continue
            if error := self.result(cell, LAST).get("error"):
                print(f"{cell.name}: the stored result counts, as the release failed: {error}")
            for breach in self.judge(cell):
                print(f"{cell.name}, law {breach.law}: {breach.text}")

    def report(self, _results):
        """Print the table, and say whether it has exactly the known breaches."""
        self.print_table()
        played = self.list_played()
        if self.release:
            store_best({cell.name: self.result(cell)["unserved"] for cell in played
                        if laws.is_fair_best(cell, self.result(cell))}, self.release)
            return played == self.cells
        new, gone = self.compare(played)
        for name, law in new:
            print(f"NEW: {name} breaks law {law}.")
        for name, law in gone:
            print(f"GONE: {name} keeps law {law}. Delete its line in {KNOWN.name}.")
        return played == self.cells and not new and not gone
