"""A pair goes from the last release on Debian 12 to this tree on Debian 13, while a client uses it.

tests/twin/debian_upgrade.py plays the manual's steps, and checks the group and its history.
"""

import json
import os
import runpy
import subprocess
import sys

import pytest

from daemon import BUILD, SOURCE
from kit.twin import fixture_folder  # noqa: F401 (a fixture)

TWIN = SOURCE / "tests" / "twin"

pytestmark = [pytest.mark.release, pytest.mark.both_debians, pytest.mark.guests, pytest.mark.solo]


def upgrade(folder, service):
    """What the client has suffered. 'outage' is the longest one, in seconds."""
    with pytest.MonkeyPatch.context() as patch:
        patch.syspath_prepend(TWIN)
        rigs = runpy.run_path(str(TWIN / "rigs.py"))
    result = json.loads(subprocess.check_output(
        [*rigs["ISOLATED"], sys.executable, TWIN / "debian_upgrade.py", folder, service],
        env={**os.environ, "NORIA_BUILD": str(BUILD), "PYTHONPATH": rigs["MODULES"]}))
    print(result)
    return {**result, "outage": max((end - start for start, end in result["outages"]), default=0)}


def test_directors_move_to_debian_13_and_lose_no_connection(folder):
    result = upgrade(folder, "directors")
    assert result["lost"] == 0 and result["moves"] == 4 and result["outage"] < 10


def test_a_volume_under_pacemaker_moves_to_debian_13_and_loses_no_record(folder):
    result = upgrade(folder, "volume")
    assert result["lost"] == 0 and result["fenced"] == 0 and result["outage"] < 60
