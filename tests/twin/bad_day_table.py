"""The two data files of the bad day: its cells, and the breaches that are known."""

import dataclasses
from pathlib import Path

CELLS = Path(__file__).with_name("bad_day.cells")
KNOWN = Path(__file__).with_name("bad_day.breaches")
BLIND, NONE = "blind-spot", "-"
RACE = "?"  # after a law that a cell breaks only in some plays


@dataclasses.dataclass(frozen=True)
class Cell:
    row: str
    fault: str
    operation: str
    best: float | None = None  # the fewest unserved seconds with a release
    release: str | None = None  # the commit of that release
    blind: bool = False  # whether neither an engine nor the agent can see the fault

    @property
    def column(self):
        return f"{self.fault} {self.operation}"

    @property
    def name(self):
        return f"{self.row} {self.column}"

    def format(self):
        best = NONE if self.best is None else f"{self.best:.1f}"
        return (f"{self.row:13}{self.fault:14}{self.operation:18}{best:>5}  "
                f"{self.release or NONE:10}{BLIND * self.blind}").rstrip()


def is_data(line):
    return line.strip() and not line.startswith("#")


def parse_cell(line):
    row, fault, operation, best, release, *marks = line.split()
    if marks not in ([], [BLIND]):
        raise ValueError(f"'{line}' may end only with {BLIND}")
    stored = (None, None) if best == NONE else (float(best), release)
    return Cell(row, fault, operation, *stored, bool(marks))


def read_cells(path=CELLS):
    return [parse_cell(line) for line in path.read_text().splitlines() if is_data(line)]


def read_known(path=KNOWN):
    """Map the cell's name and the law of each known breach to whether it shows in every play."""
    lines = (line.split() for line in path.read_text().splitlines() if is_data(line))
    return {(" ".join(words[:3]), words[3].removesuffix(RACE)): not words[3].endswith(RACE)
            for words in lines}


def choose_cells(cells, words):
    """The words may name rows, faults and operations. Where they name none, all are meant."""
    chosen, unknown = cells, set(words)
    for part in ("row", "fault", "operation"):
        if named := set(words) & {getattr(cell, part) for cell in cells}:
            chosen = [cell for cell in chosen if getattr(cell, part) in named]
        unknown -= named
    if unknown:
        raise ValueError(f"no row, fault or operation is named {', '.join(sorted(unknown))}")
    if not chosen:
        raise ValueError(f"the table has no cell for '{' '.join(words)}'")
    return chosen


def store_best(seconds, release, path=CELLS):
    """Put a release's unserved seconds, by the cells' names, where they beat the stored ones."""
    def improve(line):
        cell = parse_cell(line)
        if cell.name in seconds and (cell.best is None or seconds[cell.name] < cell.best):
            cell = dataclasses.replace(cell, best=seconds[cell.name], release=release)
        return cell.format()

    path.write_text("".join(f"{improve(line) if is_data(line) else line}\n"
                            for line in path.read_text().splitlines()))
