"""The verdict on storage, with the real LVM and lock managers."""

import pathlib
import subprocess

import pytest

from daemon import SOURCE

pytestmark = [pytest.mark.once, pytest.mark.guests]


@pytest.mark.parametrize("locks", ["none", "dlm", "sanlock"])
def test_storage_is_well_only_while_its_programs_work(locks):
    subprocess.run([SOURCE / "tools" / "lab", "-u", "-m", "1G", "-t", "600", "--",
                    "/usr/bin/python3",
                    pathlib.Path(__file__).with_name("storage_verdict_guest.py"), locks],
                   stdin=subprocess.DEVNULL, timeout=640, check=True)
