"""Volume groups and file systems that two guests share, until one of them is lost.

The guests are tools/lab's, so the tests run on the machine itself.
"""

import pytest

import rig
from daemon import SOURCE

pytestmark = [pytest.mark.guests, pytest.mark.engine("LVM")]


def test_storage_that_two_nodes_share():
    """Over DRBD: they play the demonstration. In CI, test_group_storage.py shares a volume."""
    run = rig.boot(SOURCE / "tests" / "demo" / "storage.py", "slow-fencing")
    assert "[1] == Every step did what it says" in run.output
    assert run.status == 0


def test_sanlock_gives_the_volume_of_a_lost_node_to_another():
    """On one disk, without a cluster."""
    run = rig.boot("sanlock_guests.py", disk=512)
    assert run.steps[-1:] == ["take_over"]
    assert run.status == 0


def test_the_cluster_manager_mounts_a_file_system_on_both_nodes():
    """And again on the one that was fenced, when it is back."""
    run = rig.boot("cluster_storage_guests.py", disk=512, returns=True)
    assert run.steps[-1:] == ["mount_again"]
    assert run.status == 0
