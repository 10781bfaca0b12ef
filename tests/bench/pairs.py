"""Ratios that can be trusted: the median of pairs that are measured in turn, with its spread.

    took = in_turn({"noriad": ours, "peer": theirs})
    print(f"noriad: {spread(took['noriad'])}")
    conclude("noriad over the peer", Ratio(took["noriad"], took["peer"]), most=0.5)

What else the machine does meets both sides of a pair, so it cancels out of their ratio.
"""

import math
import statistics
import time
from collections.abc import Callable, Mapping, Sequence
from typing import TypeVar

from scale import scaled

PAIRS = scaled(5, 1)  # the fewest that make a ratio
MANY = 20  # of more values, the extremes say nothing
SCALES = {"s": 1, "ms": 1e3, "us": 1e6}

Name = TypeVar("Name")
Value = TypeVar("Value")


def timed(function: Callable[..., object], *arguments: object) -> float:
    """The seconds of one call."""
    begin = time.perf_counter()
    function(*arguments)
    return time.perf_counter() - begin


def in_turn(measures: Mapping[Name, Callable[[], Value]], rounds: int = PAIRS,
            warm_up: int = 0) -> dict[Name, list[Value]]:
    """
    Call each function once in each round, and return the results by name. The order is reversed
    from round to round. The results of warm_up more rounds at the beginning are dropped.
    A tiny run has one round after those.
    """
    found: dict[Name, list[Value]] = {name: [] for name in measures}
    for number in range(warm_up + scaled(rounds, 1)):
        for name in list(measures)[::-1 if number % 2 else 1]:
            found[name].append(measures[name]())
    return {name: values[warm_up:] for name, values in found.items()}


def _extent(values: Sequence[float], form: str) -> str:
    if len(values) <= MANY:
        return f"{min(values):{form}} to {max(values):{form}}"
    low, _, high = statistics.quantiles(values)
    return f"the middle half {low:{form}} to {high:{form}}"


def spread(seconds: Sequence[float], unit: str = "ms") -> str:
    """The median of some times and their range, as text."""
    values = [each * SCALES[unit] for each in seconds]
    return f"{statistics.median(values):.2f} {unit} (of {len(values)}, {_extent(values, '.2f')})"


class Ratio:
    """The ratios of values from the same rounds. Its text is their median and their range."""

    def __init__(self, ours: Sequence[float], theirs: Sequence[float]) -> None:
        # The lab's clock can stand still for some milliseconds.
        self.each = [one / other if other else math.inf
                     for one, other in zip(ours, theirs, strict=True)]
        assert len(self.each) >= PAIRS, f"a ratio needs {PAIRS} pairs, not {len(self.each)}"
        self.median = statistics.median(self.each)
        self.form = ".4f" if self.median < 0.1 else ".3f"

    def __str__(self) -> str:
        return (f"{self.median:{self.form}} (of {len(self.each)} pairs, "
                f"{_extent(self.each, self.form)})")


def show(what: str, ratio: Ratio, most: float | None = None) -> Ratio:
    """Print a ratio with its spread, and with its goal if it has one."""
    print(f"{what}: {ratio}{f'; {most} at most' if most else ''}", flush=True)
    return ratio


def conclude(what: str, ratio: Ratio, most: float | None = None) -> None:
    """The same, followed by the last line of a benchmark: 'ratio R'."""
    show(what, ratio, most)
    print(f"ratio {ratio.median:{ratio.form}}", flush=True)
