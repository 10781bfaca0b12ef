"""One status on every channel: situations are the rows of a table, and channels its columns.

tests/twin/situations.py plays them on a pair of directors with systemd.
"""

import json
import os
import pathlib
import runpy
import subprocess
import sys
import tempfile

import pytest

from daemon import BUILD, SOURCE

TESTS = SOURCE / "tests"
ROWS = 11


def find_disagreements(row):
    """A dead agent sends no trap, so its last one stands."""
    return {column: cells for column, cells in row["cells"].items()
            if any(cell != expected and (column, expected) != ("snmptrapd", "silent")
                   for cell, expected in zip(cells, row["expected"]))}


@pytest.mark.guests
def test_all_channels_tell_the_same_status(monkeypatch):
    monkeypatch.syspath_prepend(TESTS / "twin")
    rigs = runpy.run_path(str(TESTS / "twin/rigs.py"))
    with tempfile.TemporaryDirectory(prefix="channels.", dir="/tmp") as name:
        folder = pathlib.Path(name)  # pytest's own is too long for sockets, and closed to Munin
        folder.chmod(0o755)
        rigs["install"](BUILD, folder / "this")
        done = subprocess.run(
            [*rigs["ISOLATED"], sys.executable, TESTS / "twin/situations.py", folder,
             folder / "this"],
            env={**os.environ, "NORIA_BUILD": str(folder / "this/usr"), "PYTHONPATH": ":".join(
                str(TESTS / one) for one in ("drill", "system", "bench"))},
            stdout=subprocess.PIPE, text=True, timeout=1200, check=False)
    rows = [json.loads(line) for line in done.stdout.splitlines()]
    for row in rows:
        print(f"{row['row']:34}", *(f"{'/'.join(cells):18}" for cells in row["cells"].values()))
    faults = {row["row"]: found for row in rows
              if (found := find_disagreements(row) or row["unnamed"] or row.get("noise"))}
    assert (faults, len(rows), done.returncode) == ({}, ROWS, 0)
