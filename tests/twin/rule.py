"""The rule that Noria's sides have to keep in each event, and the table of the results.

Results are a dictionary by kind, event and side.
"""

import status_law
from events import EVENTS
from kinds import KINDS
from sides import SIDES

SLACK = 0.5  # seconds
PLANNED_GAP = 0.2  # seconds
NOTHING = {"unserved": 0, "lost": 0, "moves": 0}
PEER = "keepalived"
# A move can lose a connection of its last milliseconds, and a starved guest stretches these.
DOUBTFUL_LOSSES = ({}, {"renewed": 1})


def find_broken_promises(own, kind, event):
    """The manual's promises for its recipes with directors hold whatever keepalived does."""
    broken = []
    # After a fault, only a hash finds the real server of a connection that was not copied yet.
    excused = set() if event.planned or kind.scheduler == "mh" else {"young"}
    # A second master hears the first only after up to one interval, and may get a client before.
    excused |= {"sticky"} if event.two_masters else set()
    if sorts := own["lost_by_sort"].keys() - excused:
        broken.append(f"the recipe loses connections ({', '.join(sorted(sorts))})")
    if event.planned and own["unserved"] > PLANNED_GAP:
        broken.append(f"planned work leaves clients unserved for over {PLANNED_GAP} s")
    return broken


def find_client_breaches(results, kind, name, side):
    """How clients suffer too much. Without keepalived's result, only the promises count."""
    own, event = results[kind, name, side], EVENTS[name]
    if "error" in own:
        return [own["error"]]
    if side == PEER:
        return []
    if event.only_noria and not event.planned:
        return ["it costs clients something"] if any(own[key] for key in NOTHING) else []
    breaches = []
    if side == "recipe" and KINDS[kind].is_director:
        breaches += find_broken_promises(own, KINDS[kind], event)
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


def find_breaches(results, kind, name, side):
    """How one result breaks the rule, or the law of the status."""
    breaches, event = find_client_breaches(results, kind, name, side), EVENTS[name]
    if status := results[kind, name, side].get("status"):
        breaches += status_law.find_breaches(status, event.planned or event.quiet)
    return breaches


def find_doubtful(results):
    """The kinds and events that break the rule only in ways that a starved guest can cause."""
    breaking = {key for key in results if find_client_breaches(results, *key)}
    certain = {key[:2] for key in breaking if "error" in results[key] or (
        results[key]["lost_by_sort"] not in DOUBTFUL_LOSSES and
        any("connections" in breach for breach in find_client_breaches(results, *key)))}
    return sorted({key[:2] for key in breaking} - certain)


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


def format_head():
    return ("Each side has: unserved seconds, lost connections, moves. '!' breaks the rule.\n\n"
            f"{'kind':17}{'event':20}" + "".join(f"{side:>16}  " for side in SIDES) +
            " worst status")


def format_row(results, kind, name):
    row = f"{kind:17}{name:20}"
    for side in SIDES:
        result = results.get((kind, name, side))
        mark = "!" if result and find_breaches(results, kind, name, side) else " "
        row += f"{format_cell(result):>16} {mark}"
    worst = status_law.find_worst([results.get((kind, name, side), {}) for side in SIDES])
    return f"{row} {worst}"


def report(results):
    """Print the table, the breaches and the ratio; whether the rule holds."""
    breaches = {key: found for key in results if (found := find_breaches(results, *key))}
    print(format_head())
    for kind in KINDS:
        for name in EVENTS:
            if any((kind, name, side) in results for side in SIDES):
                print(format_row(results, kind, name))
    print()
    for key, found in sorted(breaches.items()):
        print(f"{', '.join(key)}: {'; '.join(found)}")
    if (ratio := find_ratio(results)) is not None:
        print(f"ratio {ratio:.2f}")
    return not breaches
