"""The size of a run: the real one, or the tiny one of 'tools/bench --tiny'.

A tiny run only shows that a benchmark still works. Its figures mean nothing.
"""

import os
from typing import TypeVar

TINY = bool(os.environ.get("NORIA_BENCH_TINY"))

Value = TypeVar("Value")


def scaled(full: Value, tiny: Value) -> Value:
    """A size, a number of rounds or a wait."""
    return tiny if TINY else full


def meets(goal: bool) -> bool:
    """Whether a goal for a figure is met. A tiny run has no such goals."""
    return TINY or goal
