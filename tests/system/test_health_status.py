"""What health checks and orders mean for the node's verdict, without a kernel's IPVS."""

import os
import signal
import time

import pytest

from cli import noria
from health import HASTY, QUICK, Listener, check, checked, status, wait_state
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.health_checks import DIALOGUE, NAME, fine
from netconf import wait_for
from processes import children, hanging
from verdict import Verdict, wait_until_not_well, wait_until_well

ALARMS = "alarms/alarm-list/alarm/alarm-type-id"


@pytest.mark.parametrize("alpha", ["false", "true"])
def test_verdict_waits_for_the_first_result(daemon, session, alpha):
    listener = Listener("hang")
    session.set(checked(f"{QUICK}<alpha>{alpha}</alpha>" + check("it", "<http/>"), listener.real()))
    found = Verdict(session)
    assert found.status == "well" and "first-check" in found.kinds("pending")
    assert found.summary.startswith("In progress") and not session.get(ALARMS)
    assert session.get("virtual-servers/virtual-server/health/status/servers-unchecked") == [
        "0" if alpha == "true" else "1"]
    out = noria(daemon).out
    assert out.startswith("In progress") and "1 of 1" not in out, out


def test_verdict_has_no_alarm_through_commits_orders_and_a_start(daemon):
    one, other = Listener(), Listener(address="127.0.0.2")
    with daemon.session() as session:
        session.set(checked(QUICK + "<alpha>true</alpha>" + check("it"), one.real(), other.real()))
        wait_until_well(session)
        assert Verdict(session).summary == "All is well"
        assert noria(daemon, "drain", "web", "127.0.0.2").status == 0
        assert Verdict(session).kinds() == Verdict(session).kinds("ordered") != []
        assert noria(daemon, "call", "virtual-server", "web", "stand-by").status == 0
        assert Verdict(session).find("stand-by").state == "stands by"
        assert noria(daemon, "call", "virtual-server", "web", "release").status == 0
        wait_until_well(session)
    daemon.stop()
    with daemon.start().session() as session:
        wait_until_well(session)
        assert not session.get(ALARMS)


def test_verdict_says_that_no_real_server_is_up(session):
    one, other = Listener(), Listener()
    session.set(checked(QUICK + "<quorum>2</quorum>" + check("it"), one.real(), other.real()))
    for listener, words in ((one, "have weight 1;"), (other, "No real server is up;")):
        listener.close()
        wait_for(lambda words=words: words in repr(Verdict(session).find("quorum-lost")), words)


def test_verdict_is_unknown_while_the_process_of_checks_is_stopped(daemon, session):
    listener = Listener(fine)
    session.set(checked(HASTY + check("it", "<http/>"), listener.real()))
    wait_state(session, listener, "up")
    with hanging(daemon, NAME):
        assert wait_until_not_well(session).kinds("unknown")[0] == "check-degraded"
        assert "real-server" in wait_for(lambda: Verdict(session).find("unknown"), "age").resource
    wait_until_well(session)


def test_a_check_that_stood_still_does_not_blame_the_server(daemon, session):
    """The process of checks stands still beyond the time-out, and sends its request only then."""
    def stall_the_first_check(connection):
        if listener.accepted == 1:
            [process] = children(daemon.process.pid, NAME)
            os.kill(process, signal.SIGSTOP)
            connection.sendall(b"220 ready\r\n")
            time.sleep(1.2)  # the stall; the time-out is 1 s
            os.kill(process, signal.SIGCONT)
        else:
            connection.sendall(b"220 ready\r\n")
        connection.recv(100)
        time.sleep(0.01)  # a server's ordinary time for an answer
        connection.sendall(b"+PONG\r\n")

    listener = Listener(stall_the_first_check)
    session.set(checked(HASTY + check("it", DIALOGUE), listener.real()))
    found = wait_state(session, listener, "up")
    assert found["checks"]["it"]["failures"] == "0", status(session)
