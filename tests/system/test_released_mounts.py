"""Mounted volumes through an upgrade from the last release and back, under a real systemd."""

import pytest

import rig
from test_group_upgrade import OWN_SYSTEM

pytestmark = pytest.mark.guests


def test_an_upgrade_unmounts_nothing_and_a_downgrade_leaves_no_unit():
    run = rig.boot("storage_boot_guest.py", str(OWN_SYSTEM.released_tree()), nodes=1, seconds=600,
                   options=["-u"])
    assert run.status == 0
