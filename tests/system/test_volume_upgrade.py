"""The scenes of volume_upgrade_guests.py. NORIA_DRBD9 names a folder with DRBD 9 for the lab."""

import os

import pytest

import rig

pytestmark = [pytest.mark.guests, pytest.mark.release, pytest.mark.engine("DRBD")]


@pytest.mark.skipif("NORIA_DRBD9" not in os.environ, reason="NORIA_DRBD9 names no DRBD 9 modules")
def test_a_volume_is_upgraded_and_gets_other_nodes():
    run = rig.boot("volume_upgrade_guests.py", memory="512M", modules=os.environ["NORIA_DRBD9"])
    assert run.status == 0
