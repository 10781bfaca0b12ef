"""The rule that Noria's sides have to keep in each event, and the table of the results.

Results are a dictionary by kind, event and side.
"""

from events import EVENTS
from kinds import KINDS
from sides import SIDES

SLACK = 0.5  # seconds
NOTHING = {"unserved": 0, "lost": 0, "moves": 0}
PEER = "keepalived"


def find_breaches(results, kind, name, side):
    """How one result breaks the rule. Without keepalived's result, only the promises count."""
    own, event = results[kind, name, side], EVENTS[name]
    if "error" in own:
        return [own["error"]]
    if side == PEER:
        return []
    if event.only_noria:
        return ["it costs clients something"] if any(own[key] for key in NOTHING) else []
    breaches = []
    if event.planned and SIDES[side].promises_planned_moves(KINDS[kind]) and own["lost"]:
        breaches.append("a planned move loses connections")
    peer = results.get((kind, name, PEER))
    if peer and "error" not in peer:
        longer = round(own["unserved"] - peer["unserved"], 1)
        if longer > SLACK:
            breaches.append("clients are unserved for longer")
        if own["lost"] > peer["lost"]:
            breaches.append("more connections are lost")
        if own["moves"] > peer["moves"] and longer >= -SLACK:
            breaches.append("the address moves more often, and no more clients are served")
    return breaches


def find_ratio(results):
    """The unserved seconds of Noria's worse side over keepalived's; None if nothing compares."""
    ratios = []
    for side in SIDES.keys() - {PEER}:
        own = peer = 0
        for (kind, name, its_side), result in results.items():
            other = NOTHING if EVENTS[name].only_noria else results.get((kind, name, PEER), {})
            if its_side == side and "unserved" in result and "unserved" in other:
                own, peer = own + result["unserved"], peer + other["unserved"]
        if peer:
            ratios.append(own / peer)
    return max(ratios, default=None)


def format_cell(result):
    if not result or "error" in result:
        return "failed" if result else "-"
    return f"{result['unserved']:5.1f} s {result['lost']:3} {result['moves']:2}"


def report(results):
    """Print the table, the breaches and the ratio; whether the rule holds."""
    breaches = {key: found for key in results if (found := find_breaches(results, *key))}
    print("Each side has: unserved seconds, lost connections, moves. '!' breaks the rule.\n")
    print(f"{'kind':17}{'event':18}" + "".join(f"{side:>16}  " for side in SIDES).rstrip())
    for kind in KINDS:
        for name in EVENTS:
            keys = [(kind, name, side) for side in SIDES]
            if any(key in results for key in keys):
                print(f"{kind:17}{name:18}" + "".join(
                    f"{format_cell(results.get(key)):>16} {'!' if key in breaches else ' '}"
                    for key in keys).rstrip())
    print()
    for key, found in sorted(breaches.items()):
        print(f"{', '.join(key)}: {'; '.join(found)}")
    if (ratio := find_ratio(results)) is not None:
        print(f"ratio {ratio:.2f}")
    return not breaches
