"""Replicated volumes on two guests with a kernel, a disk and an agent each.

The guests are tools/lab's, so the test runs on the machine itself.
"""

import pathlib

import pytest

import rig
from netconf import RpcError
from volume import resource, volumes
from volume_guests import BOOTS

pytestmark = pytest.mark.engine("DRBD")


@pytest.mark.skipif(pathlib.Path("/sys/module/drbd").exists(), reason="the module is loaded")
def test_without_the_module_nothing_is_committed(daemon_factory, monkeypatch):
    """modprobe finds none, whatever this machine has."""
    monkeypatch.setenv("PATH", "/nonexistent")
    daemon = daemon_factory()
    with daemon.session() as session:
        with pytest.raises(RpcError, match="The kernel has no module drbd. Install it"):
            session.set(volumes(resource()))
        assert session.data("running", '<filter type="subtree">' + volumes("") + "</filter>") == ""


@pytest.mark.guests
def test_volume_between_two_guests(tmp_path):
    for name, status in (("first", rig.LOST_POWER), ("second", 0)):
        run = rig.boot("volume_guests.py", name, tmp_path, memory="512M", options=["-s", tmp_path])
        assert run.steps == [step.__name__ for step in BOOTS[name]]
        assert run.status == status
