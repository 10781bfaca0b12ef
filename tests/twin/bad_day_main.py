"""Plays each recipe of the manual while a member has a fault, and judges it by five laws."""

import argparse
import os
import sys
from pathlib import Path

from bad_day_run import Table
from bad_day_table import choose_cells, read_cells, read_known
from rigs import MODULES, conduct

sys.path += MODULES.split(":")

from bad_day_play import ROWS  # noqa: E402


def parse_arguments():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("words", nargs="*", metavar="WORD", default=os.getenv("ONLY", "").split(),
                        help="play only these rows, faults and operations of bad_day.cells")
    parser.add_argument("--rigs", type=int, default=max(1, len(os.sched_getaffinity(0)) // 2),
                        help="how many rows with pacemaker run side by side, and how many others "
                        "(one of each for two processors)")
    parser.add_argument("--logs", type=Path, help="keep the logs and results.json in this folder")
    parser.add_argument("--store", metavar="COMMIT",
                        help="NORIA_BUILD is this release: store its results where they are best")
    arguments = parser.parse_args()
    try:
        arguments.cells = choose_cells(read_cells(), arguments.words)
    except ValueError as error:
        parser.error(str(error))
    return arguments


def main():
    arguments = parse_arguments()
    table = Table(arguments.cells, read_known(), arguments.store)
    light = {name for name, row in ROWS.items() if row.mostly_waits}
    return conduct("bad_day_play.py", arguments.logs,
                   lambda run: table.play_all(run, arguments.rigs, light), table.report)


if __name__ == "__main__":
    sys.exit(main())
