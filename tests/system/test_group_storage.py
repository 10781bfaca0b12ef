"""Replicated volumes and shared volume groups on two guests that are a device group."""

import pytest

import rig
from shared_storage import vgremove_hangs_with_sanlock

pytestmark = [pytest.mark.guests, pytest.mark.engine("LVM")]


def test_one_commit_of_a_group_makes_a_volume_or_a_volume_group():
    run = rig.boot("group_guests.py", disk=512)
    assert run.steps[-1:] == ["destroy"]
    assert run.status == 0


def test_group_sanlock_volume_is_made_moved_and_destroyed_by_one_commit_each():
    run = rig.boot("group_sanlock_guests.py", disk=512)
    assert run.steps[-1:] == ["move" if vgremove_hangs_with_sanlock() else "destroy"]
    assert run.status == 0
