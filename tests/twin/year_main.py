"""Plays the events of a first year on each recipe of the manual that builds a service."""

import argparse
import math
import os
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import status_law
from rigs import MODULES, choose, conduct

sys.path += MODULES.split(":")

from year_events import COMMON, EVENTS, PLANNED  # noqa: E402
from year_play import RECIPES  # noqa: E402


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WORD", default=os.getenv("ONLY", "").split(),
                        help="play only these: " + ", ".join([*RECIPES, *EVENTS]))
    parser.add_argument("--rigs", type=int, default=len(os.sched_getaffinity(0)),
                        help="how many recipes run side by side (one for each processor)")
    parser.add_argument("--logs", type=Path, help="keep the logs and results.json in this folder")
    arguments = parser.parse_args()
    if unknown := set(arguments.words) - {*RECIPES, *EVENTS}:
        parser.error(f"no recipe or event is named {', '.join(unknown)}; see --help")
    return arguments


def find_breaches(event, recipe, result):
    if "error" in result:
        return [result["error"]]
    breaches = ["acknowledged records are lost"] if result["lost"] else []
    if result["fenced"]:
        breaches.append("a running node is fenced")
    if result["unserved"] > (limit := RECIPES[recipe].limits.get(event, math.inf)):
        breaches.append(f"the client is unserved for more than {limit} s")
    return breaches + status_law.find_breaches(result["status"], event in PLANNED)


def format_cell(result, breaches):
    if not result or "error" in result:
        return "failed" if result else "-"
    return f"{'!' * bool(breaches)}{result['unserved']:.0f} {status_law.find_worst([result]):>8}"


def report(results):
    """Print the table and the breaches; whether there are none."""
    breaches = {key: find_breaches(*key, result) for key, result in results.items()}
    recipes = [name for name in RECIPES if any(name == key[1] for key in results)]
    print("Each recipe has: unserved seconds, worst status. '!' breaks a law.\n")
    print(f"{'event':21}" + "".join(f"{name:>14}" for name in recipes))
    for event in EVENTS:
        keys = [(event, name) for name in recipes]
        if any(key in results for key in keys):
            print(f"{event:21}" + "".join(
                f"{format_cell(results.get(key), breaches.get(key)):>14}" for key in keys))
    for (event, recipe), found in breaches.items():
        for breach in found:
            print(f"{recipe}, {event}: {breach}")
        if found and "status" in (result := results[event, recipe]):
            for number, (first, last, load) in enumerate(result["status"]["load"]):
                print(f"    {'outage' if number else 'event'} from {first:g} to {last:g} s: {load}")
    return not any(breaches.values())


def is_only_late(breaches):
    return breaches and all(status_law.LATE in breach for breach in breaches)


def replay_late(run):
    """A guest that shares its processor can be slow to recover. Play such an event alone."""
    late = [key for key, result in run.results.items() if is_only_late(find_breaches(*key, result))]
    for recipe in RECIPES:
        if events := [event for event, name in late if name == recipe]:
            print(f"Late to be well, and played again alone: {recipe}, {', '.join(events)}.",
                  flush=True)
            run.play("this", [recipe], events)


def play_all(run, arguments):
    def play(recipe):
        run.play("this", [recipe],
                 [name for name in events if name in (*COMMON, *RECIPES[recipe].own_events)])

    recipes, events = (choose(arguments.words, names) for names in (RECIPES, EVENTS))
    with ThreadPoolExecutor(arguments.rigs) as busy, ThreadPoolExecutor() as idle:
        for job in [(idle if RECIPES[name].mostly_waits else busy).submit(play, name)
                    for name in recipes]:
            job.result()
    if not run.results:
        sys.exit("No such event is played on such a recipe.")
    replay_late(run)


def main():
    arguments = parse_arguments()
    return conduct("year_play.py", arguments.logs, lambda run: play_all(run, arguments), report)


if __name__ == "__main__":
    sys.exit(main())
