"""Real servers that a release has removed go on draining, each as it was meant to."""

import shutil
import time

import pytest

from daemon import SOURCE
from deploy import expect, read
from kit.clocks import own_clock, seconds_of
from kit.steering import act
from netconf import RpcError

pytestmark = pytest.mark.loopback

RELEASES = sorted((SOURCE / "tests" / "released").glob("*.leaving"))
DELETED, DISABLED, DRAINED = (f"198.51.100.{host}" for host in (11, 12, 13))
LASTING = {f"web {DRAINED}": "drain", f"graceful {DISABLED}": "leave",
           f"graceful {DRAINED}": "leave", f"graceful {DELETED}": "leave",
           f"web {DELETED}": "leave"}


@pytest.fixture(name="start", params=RELEASES, ids=lambda folder: folder.stem)
def fixture_start(request, daemon_factory):
    """Starts an agent so many seconds after the recording. Without IPVS, no drain ends."""
    daemon = daemon_factory(start=False, null="all")
    set_clock = own_clock(daemon)
    daemon.stop()
    shutil.rmtree(daemon.state)
    shutil.copytree(request.param / "state", daemon.state)

    def start(seconds):
        daemon.stop()
        set_clock(int((request.param / "time").read_text()) + seconds - int(time.time()))
        return daemon.start()
    yield start
    assert not list(daemon.state.glob("*.kept")), daemon.log()


def deleted_in(session, name):
    return session.get(f"virtual-servers/virtual-server[name='{name}']/leaving/address")


def test_removed_servers_of_a_release_keep_their_orders_and_their_ends(start):
    for seconds in (1, 60):  # The second agent reads what the first one has stored.
        with start(seconds).session() as session:
            assert read(session, "order/kind") == {**LASTING, f"web {DISABLED}": "leave"}
            assert read(session, "order/reason")[f"web {DRAINED}"] == "new disk"
            assert deleted_in(session, "web") == deleted_in(session, "graceful") == [DELETED]
            ends = {key: seconds_of(until) - seconds_of(read(session, "order/since")[key])
                    for key, until in read(session, "order/until").items()}
            assert ends == {f"web {host}": pytest.approx(300, abs=1)
                            for host in (DELETED, DISABLED)}


def test_removed_servers_of_a_release_take_a_force_down(start):
    with start(1).session() as session:
        with pytest.raises(RpcError) as refused:
            act(session, "force-up", DISABLED, name="graceful")
        assert refused.value.tag == "in-use"
        act(session, "force-down", DISABLED)
        act(session, "force-down", DELETED, name="graceful")
        act(session, "resume", DRAINED)  # Its connection outlasts the drain.
        left = {**LASTING, f"web {DISABLED}": "force-down", f"web {DRAINED}": "leave"}
        del left[f"graceful {DELETED}"]
        expect(session, "order/kind", left)
