"""Chooses the events of a run, and shares them out among its rigs."""

from events import EVENTS
from kinds import KINDS
from rule import PEER
from sides import SIDES

# The default events of each kind. An event is left out if another row shows the same, or if the
# limits of test_twin.py say all about it.
USUAL = {
    "nat": "power-loss reboot cable cut pause agent-killed all-servers weight patch",
    "dr": "power-loss patch",
    "nat-ipv6": "cut patch",
    "wlc": "power-loss patch",
    "persistence": "patch",
    "proxies": "dead-proxy long-connections maintenance-restart",
    "production": "apt-upgrade patch power-return",
    "proxy": "script-fails",
    "proxy-unweighted": "reboot script-fails"}
# A moved pair differs from the recipe only by its imported settings.
USUAL_MOVED = {
    "nat": "power-loss cut all-servers patch",
    "proxy": "script-fails"}
LENGTHS = {"patch": 3, "ring-closed": 2, "out-of-memory": 2, "minor-server": 2,
           "power-return": 2}  # others have 1


def choose_events(words, kind, side):
    if side == "moved" and KINDS[kind].balances_proxies:
        return []  # the manual has no steps for the move of such a pair
    usual = (USUAL_MOVED if side == "moved" else USUAL).get(kind, "").split()
    wanted = [EVENTS[name] for name in [one for one in EVENTS if one in words] or usual]
    return [event.name for event in wanted
            if kind in event.kinds and not (event.only_noria and side == PEER)]


def guess_length(rig):
    _, side, names = rig
    return sum(LENGTHS.get(name, 1) for name in names) + (3 if side == "moved" else 1)


def plan_rigs(words, most):
    """The kind, the side and the events of each rig, the longest first."""
    def chosen(names):
        return [name for name in names if name in words] or list(names)
    rigs = []
    for kind in chosen(KINDS):
        for side in chosen(SIDES):
            names = choose_events(words, kind, side)
            alone = [name for name in names if EVENTS[name].from_last_release]
            shared = [name for name in names if name not in alone]
            count = -(-len(shared) // most)
            rigs += [(kind, side, shared[first::count]) for first in range(count)]
            rigs += [(kind, side, [name]) for name in alone]
    return sorted(rigs, key=guess_length, reverse=True)
