"""The node's status as an event, planned work, and the agent's own crashes."""

import contextlib
import struct
import time

import pytest

from cli import noria
from health import QUICK, Listener, check, checked, wait_state
from kit.alarms import AGES
from kit.notifications import Subscriber
from netconf import wait_for
from verdict import Verdict, wait_until_well


@pytest.fixture(name="agent")
def fixture_agent(daemon_factory):
    return daemon_factory(null="all")


@pytest.fixture(name="reals")
def fixture_reals(agent):
    reals = Listener(), Listener(address="127.0.0.2")
    with agent.session() as session:
        session.set(checked(QUICK + check("port"), *(real.real() for real in reals)))
        wait_until_well(session)
    yield reals
    for real in reals:
        with contextlib.suppress(OSError):  # the test may have closed it
            real.close()


def test_a_new_status_is_a_notification_and_a_restart_repeats_none(agent, reals):
    with Subscriber(agent.socket) as subscriber:
        subscriber.subscribe()
        reals[0].close()
        event = subscriber.next("status-change")
    assert [event.findtext(leaf) for leaf in ("former-status", "status")] == ["well", "warning"]
    assert "127.0.0.1" in event.findtext("summary")
    agent.stop()
    agent.start()
    with Subscriber(agent.socket) as subscriber:
        subscriber.subscribe()
        reals[1].close()
        event = subscriber.next("status-change")
    assert [event.findtext(leaf) for leaf in ("former-status", "status")] == ["warning", "critical"]


def test_a_drained_real_server_may_be_stopped_without_an_alarm(agent, reals):
    with agent.session() as session:
        assert noria(agent, "drain", "--host", "127.0.0.1").status == 0
        reals[0].close()
        wait_state(session, reals[0], "down")
        assert Verdict(session).status == "well"
        assert "host 127.0.0.1 drain" in session.data("get", AGES)
        reals[0].open()
        assert noria(agent, "resume", "--host", "127.0.0.1").status == 0
        wait_state(session, reals[0], "up")
        assert "real-server-down" not in agent.log()
        # A real server that is still down at the end of its order is a fault.
        noria(agent, "drain", "--host", "127.0.0.1")
        reals[0].close()
        wait_state(session, reals[0], "down")
        noria(agent, "resume", "--host", "127.0.0.1")
        wait_for(lambda: Verdict(session).status == "warning", "the alarm")
        noria(agent, "drain", "--host", "127.0.0.1")
        assert Verdict(session).status == "well"


def crash(agent):
    agent.kill()
    agent.start()
    return noria(agent)


def test_an_agent_that_crashes_again_and_again_is_not_well(agent):
    assert [crash(agent).status for _ in range(3)] == [0, 0, 1]
    assert "agent-crashing" in noria(agent).out
    assert noria(agent, "log").out.count("did not end in order") >= 1
    long_ago = int(time.monotonic() * 1000) - 700_000
    (agent.run / "crashes").write_bytes(struct.pack("3q", *[long_ago] * 3))
    assert crash(agent).status == 0
    agent.stop()
    agent.start()
    assert [crash(agent).status for _ in range(2)] == [0, 0]
