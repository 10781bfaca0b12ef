"""The verdict on storage, with the real LVM and lock managers."""

import pytest

import rig

pytestmark = [pytest.mark.guests, pytest.mark.engine("LVM")]


@pytest.mark.parametrize("locks", ["none", "dlm", "sanlock"])
def test_storage_is_well_only_while_its_programs_work(locks):
    run = rig.boot("storage_status_guest.py", locks, nodes=1, seconds=600, options=["-u"])
    assert run.status == 0
