"""`tools/demo volume`: a database moves with its volume and its address, and loses no row.

The guests are tools/lab's, so the test runs on the machine itself.
"""

import pytest

import rig
from daemon import SOURCE

pytestmark = pytest.mark.engine("DRBD")


@pytest.mark.guests
def test_a_database_on_a_volume_is_handed_over_and_failed_over():
    run = rig.boot(SOURCE / "tests" / "demo" / "volume_database.py", seconds=600)
    assert "[1] == Every step did what it says" in run.output
    assert run.status == 0
