"""Mounted volumes through an upgrade from a release and back, under a real systemd."""

import pytest

import rig
from kit.upgrades import LAST, OWN_SYSTEM, V0_6_0

pytestmark = pytest.mark.guests


@pytest.mark.parametrize("release", [LAST, V0_6_0])
def test_an_upgrade_unmounts_nothing_and_a_downgrade_leaves_only_the_units_of_the_release(release):
    run = rig.boot("storage_boot_guest.py", str(OWN_SYSTEM.released_tree(release)), nodes=1,
                   seconds=600, options=["-u"])
    assert run.status == 0
