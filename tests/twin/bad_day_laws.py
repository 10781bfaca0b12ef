"""The five laws of the bad day, as pure functions. README.md has them in words.

A result is that of ServiceRig.watched(), with these further keys. Times count from its beginning.

    commands  one for each move or commit: its name, whether it was 'done', whether it was 'undone'
              later, whether the agent calls it 'unseen', when it 'ended', and 'until' when the
              operator did nothing more
    slack     the seconds that the client needs to notice a service that is back
    down      from when until when no member could serve; only for the operation 'repair'
"""

from typing import NamedTuple

import status_law

# Law 2 has two names, so that a known false "done" hides no loss.
LAWS = STATUS, DONE, WORK, REFUSED, GUARD, RELEASES = (
    "1-status", "2-done", "2-work", "3-refused", "4-guard", "5-releases")
HARMLESS = ("minor-down", "stray-syns", "link-anew", "late-address")
CRITICAL_BY = 35  # seconds; monitoring.md promises at most 30 without a planned move


class Breach(NamedTuple):
    law: str
    text: str


def judge_status(cell, result):
    report = result["status"]
    if cell.fault == "stray-syns":  # not even the gap of a move excuses a critical status
        report = {**report, "outages": [], "risks": []}
    yield from status_law.find_breaches(report, planned=False)
    for member, first, last, status, summary in status_law.list_spans(report):
        if status == "warning" and "down" in result and (
                max(first, result["down"][0] + CRITICAL_BY) <= min(last, result["down"][1])):
            yield (f"from {first:g} to {last:g} s, {member} only warns ({summary}), although no "
                   f"member has served for {CRITICAL_BY} s")


def is_unserved(result, first, last):
    return any(start < last and end >= first for start, end in result["outages"])


def stays_unserved(result, command):
    return is_unserved(result, command["until"], command["until"])


def judge_done(result):
    for command in result["commands"]:
        if command["done"] and not command["unseen"] and is_unserved(
                result, command["ended"] + result["slack"], command["until"]):
            lasts = stays_unserved(result, result["commands"][-1])
            yield (f"'{command['name']}' succeeds, but the client "
                   f"{'stays unserved' if lasts else 'is served only later'}")


def judge_work(result):
    if result["lost"]:
        yield "accepted work is lost"
    if result["fenced"]:
        yield "a running node is fenced"


def judge_refused(result):
    for command in result["commands"]:
        if not command["done"] and stays_unserved(result, command):
            yield f"'{command['name']}' is refused or undone, and the client stays unserved"


def judge_guards(cell, result):
    for command in result["commands"]:
        if (cell.fault in HARMLESS or cell.operation == "repair") and (
                command["undone"] or not command["done"]):
            yield f"'{command['name']}' is refused or undone, although it would have worked"


def is_worse(seconds, earlier):
    return earlier is not None and seconds > 1.2 * earlier and seconds > earlier + 3


def find_breaches(cell, result, earlier=None):
    """`earlier` has the unserved seconds with a release, if the cell has any."""
    found = {WORK: judge_work(result), GUARD: judge_guards(cell, result)}
    if not cell.blind:
        found |= {STATUS: judge_status(cell, result), DONE: judge_done(result),
                  REFUSED: judge_refused(result)}
    if is_worse(result["unserved"], earlier):
        found[RELEASES] = [f"the client is unserved for {result['unserved']:g} s, "
                           f"against {earlier:g} s with a release"]
    return [Breach(law, text) for law in sorted(found) for text in found[law]]


def is_fair_best(cell, result):
    """A release is not better because it stops a right move, or because the rig ends its outage."""
    return "error" not in result and not any(judge_guards(cell, result)) and not any(
        stays_unserved(result, command) for command in result["commands"][-1:])


def compare_with_known(breaches, known):
    """The new breaches and those that have gone. `breaches` has a list for each played cell."""
    found = {(name, breach.law) for name, ones in breaches.items() for breach in ones}
    due = {(name, law) for (name, law), always in known.items() if always and name in breaches}
    return sorted(found - known.keys()), sorted(due - found)
