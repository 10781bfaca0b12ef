"""The scenes of volume_readiness_guests.py: only a node that is ready serves a volume.

Those with a quorum need DRBD 9. NORIA_DRBD9 names a folder with its modules for the lab's kernel.
"""

import functools
import os

import pytest

import rig
from volume_readiness_guests import SCENES

pytestmark = [pytest.mark.guests, pytest.mark.engine("DRBD")]

# A scene takes over a minute on a slow machine. CI keeps the guards of data, and a failed move.
IN_CI = ("half_a_copy_is_back_first", "roles_in_a_group", "hand_over_to_a_broken_standby",
         "half_a_copy_waits_for_a_word", "link_and_address_fail_together")
FURTHER = tuple(name for name in SCENES[2] if name not in IN_CI)


@functools.cache
def play(servers, names=(), modules=""):
    """These scenes share one boot. Without names, all scenes for that number of servers do."""
    return rig.boot("volume_readiness_guests.py", *names, nodes=servers + 1, memory="512M",
                    modules=modules, seconds=800 if servers == 2 else 1600)


@pytest.mark.parametrize("name", [
    *IN_CI, *(pytest.param(name, marks=pytest.mark.release) for name in FURTHER)])
def test_a_pair(name):
    play(2, IN_CI if name in IN_CI else FURTHER).check_scene(name)


@pytest.mark.release
@pytest.mark.skipif("NORIA_DRBD9" not in os.environ, reason="NORIA_DRBD9 names no DRBD 9 modules")
@pytest.mark.parametrize("name", SCENES[3])
def test_three_nodes_with_drbd9(name):
    play(3, modules=os.environ["NORIA_DRBD9"]).check_scene(name)
