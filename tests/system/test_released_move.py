"""A planned move that a release has stored goes on, and can still be undone."""

import shutil

import pytest

from daemon import SOURCE
from kit.networks import Network
from kit.planned_moves import REBOOTED, is_back, leaf, wait_for_leaf
from netconf import wait_for

RELEASES = sorted((SOURCE / "tests" / "released").glob("*.move"))


@pytest.fixture(name="pair", params=RELEASES, ids=lambda folder: folder.stem)
def fixture_pair(request, tmp_path):
    """Two members with the recorded state folders. Their agents do not run yet."""
    with Network(tmp_path, client=True) as network:
        pair = network.add(), network.add()
        for member in pair:
            shutil.copytree(request.param / member.name, member.state)
            # The recording has the same made-up boot. Another one would end the move.
            member.prefix = [*member.prefix, *REBOOTED, str(member.folder)]
            member.start_service()
        yield pair


def test_a_maintenance_that_a_release_has_begun_is_undone_if_the_successor_fails(pair):
    alpha, bravo = pair
    bravo.start().comes_to_serve()
    # Since 0.7.0, the recording has a virtual server that is down. Its fault must undo nothing.
    has_old_fault = "virtual-server mail" in bravo.do("config")
    if has_old_fault:
        wait_for(lambda: "quorum-lost" in bravo.alarms(), "the old fault")
    bravo.wait_until("not-ready" if has_old_fault else "ready", alpha.start())
    wait_for_leaf(bravo, "member[name='alpha']/move/draining", "true")
    assert [leaf(alpha, f"move/{name}") for name in ("kind", "state", "owner")] == [
        "maintenance", "moving", "root"]
    assert leaf(alpha, "maintenance/reason") == "new fan"

    bravo.stop_service()
    wait_for(lambda: is_back(alpha), "the undo", pause=0.3)
    assert "the VRRP instance web fails on bravo" in leaf(alpha, "move/reason")
    assert not list(alpha.state.glob("*.kept")), alpha.log()
