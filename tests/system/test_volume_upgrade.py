"""The scenes of volume_upgrade_guests.py. NORIA_DRBD9 names a folder with DRBD 9 for the lab."""

import os
import pathlib
import subprocess

import pytest

from daemon import SOURCE

pytestmark = [pytest.mark.once, pytest.mark.guests]


@pytest.mark.skipif("NORIA_DRBD9" not in os.environ, reason="NORIA_DRBD9 names no DRBD 9 modules")
def test_a_volume_is_upgraded_and_gets_other_nodes():
    subprocess.run(
        [SOURCE / "tools" / "lab", "-n", "2", "-m", "512M", "-t", "800", "--", "/usr/bin/python3",
         pathlib.Path(__file__).with_name("volume_upgrade_guests.py")],
        env={**os.environ, "LAB_MORE_MODULES": os.environ["NORIA_DRBD9"]},
        stdin=subprocess.DEVNULL, timeout=860, check=True)
