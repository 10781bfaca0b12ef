"""The scenes of volume_readiness_guests.py: only a node that is ready serves a volume.

Those with a quorum need DRBD 9. NORIA_DRBD9 names a folder with its modules for the lab's kernel.
"""

import functools
import os

import pytest

import rig
from volume_readiness_guests import SCENES

pytestmark = [pytest.mark.guests, pytest.mark.engine("DRBD")]

# On a slow machine, all scenes together would come near the time limit of a test.
BOOTS = (tuple(SCENES[2])[:5], tuple(SCENES[2])[5:])


def boot(servers, names=(), modules=""):
    """These scenes share one boot. Without names, all scenes for that number of servers do."""
    return rig.boot("volume_readiness_guests.py", *names, nodes=servers + 1, memory="512M",
                    modules=modules, seconds=800 if servers == 2 else 1600)


@pytest.fixture(name="play", scope="module")
def fixture_play():
    return functools.cache(boot)


@pytest.mark.parametrize("name", SCENES[2])
def test_a_pair(play, name):
    play(2, next(names for names in BOOTS if name in names)).check_scene(name)


@pytest.mark.release
@pytest.mark.skipif("NORIA_DRBD9" not in os.environ, reason="NORIA_DRBD9 names no DRBD 9 modules")
@pytest.mark.parametrize("name", SCENES[3])
def test_three_nodes_with_drbd9(play, name):
    play(3, modules=os.environ["NORIA_DRBD9"]).check_scene(name)
