"""The verdict on a volume while DRBD's programs fail. volume_peer_guests.py has a healthy pair."""

import os
import pathlib
import shutil
import signal

import pytest

from verdict import Verdict, wait_until_not_well, wait_until_well
from volume import run
from volume_host import SIZE, alone, new_host

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

TOOLS = ("drbdadm", "drbdsetup", "drbdmeta")


@pytest.fixture(name="host", scope="module")
def fixture_host(tmp_path_factory):
    """A primary that is ordered to work alone. Its agent finds DRBD's tools only in host.tools."""
    host = new_host(tmp_path_factory.mktemp("node"))
    host.prepare()
    host.tools = pathlib.Path("/mnt/volumes/tools")
    host.tools.mkdir()
    for tool in (*TOOLS, "blockdev", "wipefs", "modprobe"):
        (host.tools / tool).symlink_to(shutil.which(tool))
    try:
        with pytest.MonkeyPatch.context() as patch:
            patch.setenv("PATH", f"{host.tools}:/usr/bin")
            host.start()
        host.make(alone(host.disk("disk", SIZE)))
        assert host.call("<disconnect/>") == ""
        yield host
        host.stop()
    finally:
        host.clear()


@pytest.fixture(name="session")
def fixture_session(host):
    with host.daemon.session() as session:
        wait_until_well(session)
        yield session
        wait_until_well(session)


def test_an_order_is_shown_and_is_no_fault(session):
    assert Verdict(session).kinds("ordered") == ["volume-order"]


@pytest.mark.parametrize("number", [signal.SIGSTOP, signal.SIGKILL])
def test_the_verdict_is_not_well_without_events(host, session, number):
    watcher = run("pgrep", "-P", str(host.daemon.process.pid), "-f", "events2 --statistics")
    os.kill(int(watcher), number)
    assert {"backend-down", "volume-not-read"} <= set(wait_until_not_well(session).kinds())


@pytest.mark.parametrize("tool", TOOLS)
def test_the_verdict_is_not_well_without_a_tool(host, session, tool):
    (host.tools / tool).unlink()
    try:
        assert f"{tool} is missing" in wait_until_not_well(session).find("backend-down").text
    finally:
        (host.tools / tool).symlink_to(shutil.which(tool))


def test_a_further_resource_has_time_to_meet_its_peer(host, session):
    assert host.set(alone(host.disk("other", SIZE), "r1", 1)) == ""
    verdict = Verdict(session)
    assert "volume-starting" in verdict.kinds() and not verdict.find("volume-not-connected")
    assert host.call("<create-metadata/>", "r1", 0) == ""
    assert "use-local-data" in wait_until_not_well(session).find("volume-not-current").text
    assert host.call("<down/>", "r1") == ""
