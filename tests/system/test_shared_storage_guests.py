"""Volume groups and file systems that two guests share, until one of them is lost.

The guests are tools/lab's, so the tests run on the machine itself.
"""

import subprocess

import pytest

import shared_disk
from daemon import SOURCE

pytestmark = [pytest.mark.once, pytest.mark.guests]


def test_storage_that_two_nodes_share():
    """Over DRBD: they play the demonstration."""
    done = subprocess.run(
        [SOURCE / "tools" / "lab", "-n", "2", "-m", "1G", "-t", "800", "--", "/usr/bin/python3",
         SOURCE / "tests" / "demo" / "storage.py", "slow-fencing"],
        stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=860, check=False)
    print(done.stdout, done.stderr)
    assert "[1] == Every step did what it says" in done.stdout
    assert done.returncode == 0


def test_sanlock_gives_the_volume_of_a_lost_node_to_another():
    """On one disk, without a cluster."""
    done = shared_disk.play("sanlock_guests.py")
    assert "[1] ok taken over" in done.stdout
    assert done.returncode == 0


def test_the_cluster_manager_mounts_a_file_system_on_both_nodes():
    """And again on the one that was fenced, when it is back."""
    done = shared_disk.play("cluster_storage_guests.py", returns=True)
    assert "[1] ok mounted again" in done.stdout
    assert done.returncode == 0
