"""Plays the events of a first year on each recipe of the manual that builds a service."""

import argparse
import concurrent.futures
import os
import shutil
import sys
import tempfile
from pathlib import Path

import status_law
from rigs import BUILD, MODULES, Run, install

sys.path += MODULES.split(":")

from year_events import COMMON, EVENTS, PLANNED  # noqa: E402
from year_play import RECIPES  # noqa: E402


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WORD", default=os.getenv("ONLY", "").split(),
                        help="play only these: " + ", ".join([*RECIPES, *EVENTS]))
    parser.add_argument("--rigs", type=int, default=len(os.sched_getaffinity(0)) * 3 // 2,
                        help="how many recipes run side by side (three for two processors)")
    parser.add_argument("--logs", type=Path, help="keep the logs and results.json in this folder")
    arguments = parser.parse_args()
    if unknown := set(arguments.words) - {*RECIPES, *EVENTS}:
        parser.error(f"no recipe or event is named {', '.join(unknown)}; see --help")
    return arguments


def find_breaches(event, result):
    if "error" in result:
        return [result["error"]]
    breaches = ["acknowledged records are lost"] if result["lost"] else []
    if result["fenced"]:
        breaches.append("a running node is fenced")
    return breaches + status_law.find_breaches(result["status"], event in PLANNED)


def format_cell(result, breaches):
    if not result or "error" in result:
        return "failed" if result else "-"
    return f"{'!' * bool(breaches)}{result['unserved']:.0f} {status_law.find_worst([result]):>8}"


def report(results):
    """Print the table and the breaches; whether there are none."""
    breaches = {key: find_breaches(key[0], result) for key, result in results.items()}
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
    return not any(breaches.values())


def main():
    arguments = parse_arguments()
    recipes, events = ([name for name in all_names if name in arguments.words] or list(all_names)
                       for all_names in (RECIPES, EVENTS))
    folder = (arguments.logs or Path(tempfile.mkdtemp(prefix="noria-year."))).resolve()
    folder.mkdir(parents=True, exist_ok=True)
    install(BUILD, folder / "this")
    run = Run(folder, "year_play.py")

    def play(recipe):
        run.play("this", [recipe],
                 [name for name in events if name in (*COMMON, *RECIPES[recipe].own_events)])
    with concurrent.futures.ThreadPoolExecutor(arguments.rigs) as threads:
        list(threads.map(play, recipes))
    run.save()
    if not run.results:
        sys.exit("No such event is played on such a recipe.")
    holds = report(run.results)
    if not holds:
        print(f"The logs are in {folder}.", file=sys.stderr)
    elif not arguments.logs:
        shutil.rmtree(folder)
    return not holds


if __name__ == "__main__":
    sys.exit(main())
