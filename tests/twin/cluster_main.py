"""Plays the same events on a cluster with the stock resource agents and on one with Noria."""

import argparse
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import status_law
from rigs import MODULES, choose, conduct

sys.path += MODULES.split(":")

from cluster_events import EVENTS, PLANNED  # noqa: E402
from cluster_sides import SIDES  # noqa: E402

SLACK = 1.2
SLOWER = "the client is unserved for longer"


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WORD", default=os.getenv("ONLY", "").split(),
                        help="play only these: " + ", ".join([*SIDES, *EVENTS]))
    parser.add_argument("--rigs", type=int, default=max(len(os.sched_getaffinity(0)) // 4, 1),
                        help="how many clusters of each side run at once (one for four processors)")
    parser.add_argument("--logs", type=Path, help="keep the logs and results.json in this folder")
    arguments = parser.parse_args()
    if unknown := set(arguments.words) - {*SIDES, *EVENTS}:
        parser.error(f"no side or event is named {', '.join(unknown)}; see --help")
    return arguments


def find_breaches(name, own, stock):
    """How Noria's result breaks the rule. Without the stock's result, only lost records count."""
    if errors := [one["error"] for one in (own, stock) if "error" in one]:
        return errors
    breaches = ["acknowledged records are lost"] if own.get("lost") else []
    if own and stock and own["unserved"] > SLACK * stock["unserved"]:
        breaches.append(SLOWER)
    if own and stock and own["fenced"] > stock["fenced"]:
        breaches.append("more nodes are fenced")
    if own:
        breaches += status_law.find_breaches(own["status"], name in PLANNED)
    return breaches


def format_cell(result):
    if not result or "error" in result:
        return "failed" if result else "-"
    return f"{result['unserved']:5.1f} s {result['lost']:3} {result['fenced']:2}"


def report(results):
    """Print the table, the breaches and the ratio; whether the rule holds."""
    rows = {name: [results.get((name, side), {}) for side in SIDES] for name in EVENTS}
    breaches = {name: found for name, (stock, own) in rows.items()
                if (found := find_breaches(name, own, stock))}
    print("Each side has: unserved seconds, lost records, fenced nodes. '!' breaks the rule.\n")
    print(f"{'event':22}" + "".join(f"{side:>16}" for side in SIDES) + "   worst status")
    for name, row in rows.items():
        if any(row):
            print(f"{name:22}" + "".join(f"{format_cell(one):>16}" for one in row)
                  + f" {'!' if name in breaches else ' '} {status_law.find_worst(row)}")
    print()
    for name, found in breaches.items():
        print(f"{name}: {'; '.join(found)}")
    compared = [row for row in rows.values() if all("unserved" in one for one in row)]
    if total := sum(stock["unserved"] for stock, _ in compared):
        print(f"ratio {sum(own['unserved'] for _, own in compared) / total:.2f}")
    return not breaches


def replay_slower(run):
    """The sides share the processors, so one may have slowed the other. Play each alone."""
    names = [name for name in EVENTS if find_breaches(
        name, *(run.results.get((name, side), {}) for side in ("noria", "stock"))) == [SLOWER]]
    if names:
        print(f"Played again, one side at a time: {', '.join(names)}.", flush=True)
    for side in SIDES:
        run.play("this", [side], names)


def play_all(run, arguments):
    sides, events = (choose(arguments.words, names) for names in (SIDES, EVENTS))
    rigs = [([side], events[first::arguments.rigs]) for first in range(arguments.rigs)
            for side in sides]
    with ThreadPoolExecutor(len(rigs)) as threads:
        list(threads.map(lambda rig: run.play("this", *rig), rigs))
    replay_slower(run)


def main():
    arguments = parse_arguments()
    return conduct("cluster_play.py", arguments.logs, lambda run: play_all(run, arguments), report)


if __name__ == "__main__":
    sys.exit(main())
