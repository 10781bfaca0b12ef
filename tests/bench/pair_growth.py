"""How the cost of each operation on a pair grows when one list is ten times as long.

    ONLY=WORDS   only these shapes, or these operations, or both
    SIZE=NUMBER  the entries of the large pair, in place of each shape's own number
    LIMIT=60     the seconds after which a command, a reply or a wait has failed

A cell is one operation on one shape. The last line is 'ratio R': the worst growth over what the job
needs, scaled for the cells that have their own limit in pair_limits.py. The exit status is 1 if a
set-up or a cell has failed, a cell is above its limit, or a move has missed a goal. README.md has
the method. Run by tools/bench.
"""

import contextlib
import functools
import math
import os
import pathlib
import pickle
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from typing import NamedTuple

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "system"))

from daemon import SOURCE  # noqa: E402
from pair_keepalived import move_alone  # noqa: E402
from pair_limits import ACCEPTED, GOAL, MOVE_OVER_KEEPALIVED, cell_limit, cell_ratio  # noqa: E402
from pair_operations import CHANGE, OPERATIONS, begin  # noqa: E402
from pair_rig import FAILURES, IN_GUEST, Cost, Pair, new_pair  # noqa: E402
from pair_shapes import SHAPES, Shape  # noqa: E402
from pairs import PAIRS  # noqa: E402
from scale import meets, scaled  # noqa: E402

FACTOR = 10
LEAST_SECONDS, LEAST_MIB = 0.020, 4  # Less time does not count; less memory counts as so much.
STEP_SECONDS = 0.010  # of the kernel's coarsest clock
# The rounds of a cell, and the seconds after which it gets no more. A guest's times spread widely.
ROUNDS, ENOUGH, ENOUGH_BY_CLOCK = (25, 6, 60) if IN_GUEST else (PAIRS, 2, 15)
SET_UP = ("load", "rest")  # They are measured once, whatever is chosen.
MOVES = ("maintenance", "fail-over")
MOVE_SECONDS, MOVE_LATENESS = 10, 1
HEADING = (f"{'shape':15} {'size':>5} {'operation':11} {'rounds':>6} {'small ms':>9} "
           f"{'large ms':>9} {'small MiB':>9} {'large MiB':>9} {'answer':>6} {'needs':>5} "
           f"{'time':>6} {'memory':>6} {'limit':>5}")


class Cell(NamedTuple):
    """The ratio of a cell is 0 if it does not count, and infinite if it has failed."""

    name: str
    ratio: float
    missed: bool = False  # its limit, or a goal of a move


def summary(costs: list[Cost]) -> Cost:
    """The round of the median time. Memory is the most of all: later rounds reuse the heap."""
    middle = statistics.median_low(cost.time for cost in costs)
    return next(cost for cost in costs if cost.time == middle)._replace(
        memory=max(cost.memory for cost in costs))


def rounds(shape: Shape, operation: str, pairs: list[Pair]) -> list[list[Cost]]:
    """The costs on each pair, which take turns."""
    costs: list[list[Cost]] = [[] for _ in pairs]
    end = time.monotonic() + ENOUGH_BY_CLOCK
    for _ in range(1 if operation in SET_UP else scaled(ROUNDS, 1)):
        for pair, own in zip(pairs, costs):
            try:
                pair.settle(CHANGE if not own else 0.02)
                OPERATIONS[operation](pair, shape, functools.partial(pair.measured, own))
            except FAILURES as error:
                raise AssertionError(f"with {pair.size}: {error}") from error
        if time.monotonic() > end or sum(cost.time for cost in costs[-1]) > ENOUGH:
            break
    return costs


def misses_goals(operation: str, size: int, move: Cost) -> bool:
    """Print the figures of a move of many instances beside their goals."""
    over, alone = move.agents / move.keepalived, move_alone(size)
    missed = not meets(move.clock <= MOVE_SECONDS and move.lateness < MOVE_LATENESS
                       and over <= MOVE_OVER_KEEPALIVED)
    print(f"  {operation} of {size}: {move.clock:.1f} s by the clock ({MOVE_SECONDS} at most); "
          f"checks {max(move.lateness, 0):.2f} s late (below {MOVE_LATENESS})"
          f"{'; a goal is MISSED' if missed else ''}\n"
          f"  the agents take {move.agents:.2f} s: {over:.1f} times their keepalived's "
          f"{move.keepalived:.2f} s ({MOVE_OVER_KEEPALIVED} at most), and "
          f"{move.agents / alone:.1f} times the {alone:.2f} s of keepalived alone", flush=True)
    return missed


def measure(shape: Shape, operation: str, pairs: list[Pair]) -> Cell:
    """Measure a cell, and print its line."""
    name, size = f"{shape.name} {operation}", pairs[-1].size
    line = f"{shape.name:15} {size:5} {operation:11}"
    try:
        costs = rounds(shape, operation, pairs)
    except AssertionError as error:
        print(f"{line} FAILED {' '.join(str(error).split())[:300]}", flush=True)
        return Cell(name, math.inf)
    small, large = summary(costs[0]), summary(costs[-1])
    needs = FACTOR if operation in shape.on_all.split() else 1
    slower = large.time / max(small.time * needs, STEP_SECONDS)
    larger = max(large.memory, LEAST_MIB) / max(small.memory, LEAST_MIB) / needs
    ratio = cell_ratio(shape.name, operation, slower, larger) if large.time > LEAST_SECONDS else 0
    missed = not meets(ratio <= GOAL)
    note = "  below 20 ms" if not ratio else "  ABOVE its limit" if missed else ""
    print(f"{line} {len(costs[0]):6} {small.time * 1e3:9.1f} {large.time * 1e3:9.1f} "
          f"{small.memory:9.1f} {large.memory:9.1f} {(large.answer + 1) / (small.answer + 1):6.1f} "
          f"{needs:5} {slower:6.2f} {larger:6.2f} {cell_limit(shape.name, operation):5}{note}",
          flush=True)
    if shape.name == "instances" and operation in MOVES:
        missed |= misses_goals(operation, size, large)
    return Cell(name, ratio, missed)


def cells_of(shape: Shape, operations: list[str]) -> Iterator[Cell]:
    """They end if the set-up fails."""
    size = int(os.environ.get("SIZE", scaled(shape.size, 10)))
    try:
        with contextlib.ExitStack() as stack:
            pairs = [stack.enter_context(new_pair(each, shape.needs_ipvs))
                     for each in scaled((size // FACTOR, size), (size,))]
            for pair in pairs:
                begin(pair)
            for operation in dict.fromkeys([*SET_UP, *operations]):
                yield (cell := measure(shape, operation, pairs))
                if operation in SET_UP and cell.ratio == math.inf:
                    return
    except FAILURES as error:
        print(f"{shape.name:15} {size:5} the pairs FAILED: {error}", flush=True)
        yield Cell(f"{shape.name} pairs", math.inf)


def cells_in_guest(shape: Shape) -> list[Cell]:
    """This program measures the shape on a kernel with IPVS, and leaves the cells in a file."""
    with tempfile.TemporaryDirectory() as folder:
        path = pathlib.Path(folder, "cells")
        subprocess.run([SOURCE / "tools/lab", "-m", "2G", "-t", "1800", "-s", folder, "--", "sh",
                        "-c", 'modprobe ip_vs; exec "$@"', "sh", sys.executable, __file__,
                        shape.name, path], check=False)
        return pickle.loads(path.read_bytes()) if path.exists() \
            else [Cell(f"{shape.name} guest", math.inf)]


def chosen() -> tuple[list[str], list[str]]:
    """The names of the shapes and of the operations."""
    words = os.environ.get("ONLY", "").replace(",", " ").split()
    if set(words) - {*SHAPES, *OPERATIONS}:
        sys.exit(f"ONLY takes the shapes {' '.join(SHAPES)},\n"
                 f"and the operations {' '.join(OPERATIONS)}")
    return ([name for name in SHAPES if name in words] or list(SHAPES),
            [name for name in OPERATIONS if name in words] or list(OPERATIONS))


def main() -> int:
    shapes, operations = chosen()
    assert all(shape in SHAPES and operation in OPERATIONS for shape, operation in ACCEPTED)
    if sys.argv[1:]:
        pathlib.Path(sys.argv[2]).write_bytes(
            pickle.dumps(list(cells_of(SHAPES[sys.argv[1]], operations))))
        return 0
    print(HEADING, flush=True)
    cells = [cell for shape in map(SHAPES.__getitem__, shapes) for cell in
             (cells_in_guest(shape) if shape.needs_ipvs else cells_of(shape, operations))]
    failed = [cell.name for cell in cells if cell.ratio == math.inf]
    missed = [cell.name for cell in cells if cell.missed]
    if measured := [cell for cell in cells if cell.ratio < math.inf]:
        worst = max(measured, key=lambda cell: cell.ratio)
        print(f"{sum(cell.ratio > GOAL for cell in measured)} of {len(measured)} measured cells "
              f"are above their limit; the worst is {worst.name}, with {worst.ratio:.2f}")
    for what, names in (("failed", failed), ("missed a goal", missed)):
        if names:
            print(f"{what}: {', '.join(names)}")
    print(f"ratio {max(cell.ratio for cell in cells):.2f}")
    return 1 if failed or missed else 0


if __name__ == "__main__":
    sys.exit(main())
