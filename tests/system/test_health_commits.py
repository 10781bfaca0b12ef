"""Verdicts of health checks while commits overtake each other."""

import threading

import pytest

from faults import steps_traced
from health import QUICK, check, health
from kit.steering import quorum_lost, sum_of
from netconf import real, server, servers, wait_for

ONE = "10.0.0.1"


def serving(session):
    """Whether the real server serves, and whether sorry servers do."""
    return sum_of(session, ONE) is not None, quorum_lost(session)


@pytest.mark.parametrize("again", ["virtual server", "real server"])
def test_a_verdict_outlives_the_end_of_an_earlier_commit(daemon_factory, tmp_path, again):
    """One commit deletes, and the next brings the same back before the disk has the first one."""
    failed = tmp_path / "failed"
    failed.write_text("1\n")
    daemon = daemon_factory(null="all")
    checked = real(ONE, 80, health(check("file", f"<file><path>{failed}</path></file>")))
    web = servers(server("web", health(QUICK + "<warmup>0</warmup>") + checked, "192.0.2.1", 80))
    gone = servers(server("web", operation="delete") if again == "virtual server" else
                   server("web", real(ONE, 80, operation="delete")))
    with daemon.session() as session, daemon.session() as other:
        session.set(web)
        wait_for(lambda: serving(session) == (False, True), "the check to have failed")
        with steps_traced(daemon, ("delay_enter=3000000", "fdatasync", 1)):
            first = threading.Thread(target=other.edit, args=(gone,), kwargs={"target": "running"})
            first.start()
            wait_for(lambda: serving(session)[0], "the first commit to be applied")
            session.edit(web, target="running")
            first.join()
        wait_for(lambda: serving(session) == (False, True), "the verdict", 10)
