"""How much a cell of pair-growth may grow, over what its job needs."""

GOAL = 2
# The accepted cells' limits, about a third above the figures in docs/performance.md.
ACCEPTED = {
    ("bind-address", "entry"): 12,
    ("bind-address", "fail-over"): 6,
    ("bind-address", "commit"): 5,
    ("bind-address", "drain"): 5,
    ("bind-address", "diagnose"): 5,
    ("real-servers", "commit"): 3.5,
    ("real-servers", "entry"): 3.5,
    ("rules", "preview"): 3.2,
    ("rules", "entry"): 3.2,
    ("addresses", "diagnose"): 3,
    ("addresses", "preview"): 3,
    ("addresses", "entry"): 3,
}
MOVE_OVER_KEEPALIVED = 5  # the agents' processor time in a move of many instances


def cell_limit(shape: str, operation: str) -> float:
    return ACCEPTED.get((shape, operation), GOAL)


def cell_ratio(shape: str, operation: str, time: float, memory: float) -> float:
    """The worse growth, scaled so that a cell at its own limit is at the goal."""
    return GOAL * max(time, memory) / cell_limit(shape, operation)
