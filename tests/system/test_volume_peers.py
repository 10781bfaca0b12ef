"""The scenes of volume_peer_guests.py; several of them share one boot of two guests."""

import pathlib
import re
import subprocess

import pytest

from daemon import SOURCE
from volume_peer_guests import SCENES

pytestmark = [pytest.mark.once, pytest.mark.guests]

SCENES_OF_A_BOOT = 5  # more would come near the time limit of a test on a busy machine


def play(names):
    done = subprocess.run(
        [SOURCE / "tools" / "lab", "-n", "2", "-m", "512M", "-t", "800", "--", "/usr/bin/python3",
         pathlib.Path(__file__).with_name("volume_peer_guests.py"), *names],
        stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=860, check=False)
    return done.stdout + done.stderr


@pytest.fixture(name="outputs", scope="module")
def fixture_outputs():
    """What the guests have printed, by the scenes that have been played."""
    return {}


@pytest.mark.parametrize("name", SCENES)
def test_volume_on_two_guests(request, outputs, name):
    if name not in outputs:
        chosen = [item.callspec.params["name"] for item in request.session.items
                  if item.module is request.module]
        names = chosen[chosen.index(name):][:SCENES_OF_A_BOOT]
        outputs.update(dict.fromkeys(names, play(names)))
    output = outputs[name]
    found = re.search(rf"^\[1\] begin {name}$.*?^\[1\] (ok|failed) {name} ", output, re.M | re.S)
    print(found[0] if found else output[-5000:])
    assert found and found[1] == "ok"
