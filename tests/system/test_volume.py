"""Replicated volumes on two guests with a kernel, a disk and an agent each.

The guests are tools/lab's, so the test runs on the machine itself.
"""

import pathlib
import subprocess

import pytest

from daemon import SOURCE
from netconf import RpcError
from volume import resource, volumes

BOOTS = {"first": ["create", "fail-over", "split brain", "file system", "verification", "pause",
                   "resize", "halt", "all"],
         "second": ["boot", "all"]}


def boot(name, folder):
    """Both guests, until the first has done all that it has for this boot; the status."""
    done = subprocess.run(
        [SOURCE / "tools" / "lab", "-n", "2", "-m", "512M", "-t", "800", "-s", folder, "--",
         "/usr/bin/python3", pathlib.Path(__file__).with_name("volume_guests.py"), name, folder],
        stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=860, check=False)
    print(done.stdout, done.stderr)
    lines = [line.removeprefix("[1] ok ").split(":")[0] for line in done.stdout.splitlines()
             if line.startswith("[1] ok ")]
    assert lines == BOOTS[name]
    return done.returncode


@pytest.mark.skipif(pathlib.Path("/sys/module/drbd").exists(), reason="the module is loaded")
def test_without_the_module_nothing_is_committed(daemon_factory, monkeypatch):
    """modprobe finds none, whatever this machine has."""
    monkeypatch.setenv("PATH", "/nonexistent")
    daemon = daemon_factory()
    with daemon.session() as session:
        with pytest.raises(RpcError, match="The kernel has no module drbd. Install it"):
            session.set(volumes(resource()))
        assert session.data("running", '<filter type="subtree">' + volumes("") + "</filter>") == ""


@pytest.mark.once
@pytest.mark.guests
def test_volume_between_two_guests(tmp_path):
    assert boot("first", tmp_path) == 125  # the second guest was halted
    assert boot("second", tmp_path) == 0
