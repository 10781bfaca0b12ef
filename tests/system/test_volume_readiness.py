"""The scenes of volume_readiness_guests.py: only a node that is ready serves a volume.

Those with a quorum need DRBD 9. NORIA_DRBD9 names a folder with its modules for the lab's kernel.
"""

import functools
import os
import pathlib
import re
import subprocess

import pytest

from daemon import SOURCE
from volume_readiness_guests import SCENES

pytestmark = [pytest.mark.once, pytest.mark.guests]


@functools.cache
def play(servers, modules):
    """All scenes for a number of servers share one boot."""
    done = subprocess.run(
        [SOURCE / "tools" / "lab", "-n", str(servers + 1), "-m", "512M", "-t", "800", "--",
         "/usr/bin/python3", pathlib.Path(__file__).with_name("volume_readiness_guests.py")],
        env={**os.environ, "LAB_MORE_MODULES": modules}, stdin=subprocess.DEVNULL,
        capture_output=True, text=True, timeout=860, check=False)
    return done.stdout + done.stderr


def check(name, output):
    found = re.search(rf"\] begin {name}$.*?\] (ok|failed) {name} ", output, re.M | re.S)
    print(found[0] if found else output[-5000:])
    assert found and found[1] == "ok"


@pytest.mark.parametrize("name", SCENES[2])
def test_a_pair(name):
    check(name, play(2, ""))


@pytest.mark.skipif("NORIA_DRBD9" not in os.environ, reason="NORIA_DRBD9 names no DRBD 9 modules")
@pytest.mark.parametrize("name", SCENES[3])
def test_three_nodes_with_drbd9(name):
    check(name, play(3, os.environ["NORIA_DRBD9"]))
