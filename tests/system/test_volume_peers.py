"""The scenes of volume_peer_guests.py; several of them share one boot of two guests."""

import pytest

import rig
from volume_peer_guests import SCENES

pytestmark = [pytest.mark.guests, pytest.mark.engine("DRBD")]

SCENES_OF_A_BOOT = 5  # more would come near the time limit of a test on a busy machine


@pytest.fixture(name="runs", scope="module")
def fixture_runs():
    """The runs of the guests, by the scenes that they have played."""
    return {}


@pytest.mark.parametrize("name", SCENES)
def test_volume_on_two_guests(request, runs, name):
    if name not in runs:
        chosen = [item.callspec.params["name"] for item in request.session.items
                  if item.module is request.module]
        names = chosen[chosen.index(name):][:SCENES_OF_A_BOOT]
        runs.update(dict.fromkeys(names, rig.boot("volume_peer_guests.py", *names, memory="512M")))
    runs[name].check_scene(name)
