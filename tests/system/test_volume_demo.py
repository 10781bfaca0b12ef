"""`tools/demo volume`: a database moves with its volume and its address, and loses no row.

The guests are tools/lab's, so the test runs on the machine itself.
"""

import subprocess

import pytest

from daemon import SOURCE


@pytest.mark.once
@pytest.mark.guests
def test_a_database_on_a_volume_is_handed_over_and_failed_over():
    done = subprocess.run(
        [SOURCE / "tools" / "lab", "-n", "2", "-m", "1G", "-t", "600", "--", "/usr/bin/python3",
         SOURCE / "tests" / "demo" / "volume_database.py"],
        stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=660, check=False)
    print(done.stdout, done.stderr)
    assert "[1] == Every step did what it says" in done.stdout
    assert done.returncode == 0
