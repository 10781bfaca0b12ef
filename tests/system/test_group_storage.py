"""Replicated volumes and shared volume groups on two guests that are a device group."""

import pytest

import shared_disk

pytestmark = [pytest.mark.once, pytest.mark.guests]


def test_one_commit_of_a_group_makes_a_volume_or_a_volume_group():
    done = shared_disk.play("group_guests.py")
    assert "[1] ok destroyed" in done.stdout
    assert done.returncode == 0


@pytest.mark.named("group_sanlock")
def test_group_sanlock_volume_is_made_moved_and_destroyed_by_one_commit_each():
    done = shared_disk.play("group_sanlock_guests.py")
    assert "[1] ok destroyed" in done.stdout
    assert done.returncode == 0
