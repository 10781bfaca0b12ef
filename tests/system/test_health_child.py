"""Checks that read what servers say run in a process without rights."""

import os
import signal

import pytest

from health import QUICK, Listener, check, checked, status, wait_state
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.health_checks import NAME, fine
from netconf import wait_for
from processes import assert_without_rights, children, hanging, status_of

pytestmark = pytest.mark.confined


@pytest.fixture(name="listener")
def fixture_listener(session):
    listener = Listener(fine)
    session.set(checked(QUICK + check("it", "<http/>"), listener.real()))
    wait_state(session, listener, "up")
    return listener


def test_the_process_has_no_rights(daemon, listener):
    [process] = children(daemon.process.pid, NAME)
    assert_without_rights(daemon, process)


def test_a_missing_folder_of_modules_is_no_error(daemon):
    daemon.stop()
    daemon.yang_dirs += f":{daemon.folder}/missing"
    listener = Listener(fine)
    with daemon.start().session() as session:
        session.set(checked(QUICK + check("it", "<http/>"), listener.real()))
        wait_state(session, listener, "up")
    assert children(daemon.process.pid, NAME)
    assert not [line for line in daemon.log().splitlines() if NAME in line and "missing" in line]


def test_a_crash_changes_no_verdict(daemon, session, listener):
    [process] = children(daemon.process.pid, NAME)
    os.kill(process, signal.SIGKILL)
    key = f"{listener.address}:{listener.port}"
    wait_for(lambda: children(daemon.process.pid, NAME) not in ([], [process]), "the next process")
    before = int(status(session)[key]["checks"]["it"]["runs"])
    wait_for(lambda: int(status(session)[key]["checks"]["it"]["runs"]) > before + 5, "more checks")
    assert [change["state"] for change in status(session)[key]["changes"]] == ["up"]
    listener.close()
    wait_state(session, listener, "down")


def test_a_process_that_hangs_changes_no_verdict(daemon, session, listener):
    """Checks that it does not answer are none that have failed, and another one takes its place."""
    session.set(checked("<timeout>1</timeout>", listener.real()))
    key = f"{listener.address}:{listener.port}"
    with hanging(daemon, NAME) as process:
        wait_for(lambda: "does not answer" in status(session)[key]["checks"]["it"].get(
            "last-error", ""), "a check without an answer")
    assert status(session)[key]["state"] == "up"
    wait_for(lambda: children(daemon.process.pid, NAME) not in ([], [process]), "the next process")
    assert [change["state"] for change in status(session)[key]["changes"]] == ["up"]
    listener.close()
    wait_state(session, listener, "down")


def test_a_lost_check_runs_again_soon(daemon, session, listener):
    """And not only when the next one is due: so it is when the process takes long to start."""
    key = f"{listener.address}:{listener.port}"
    with hanging(daemon, NAME):
        session.set(checked("<delay-loop>600</delay-loop><timeout>1</timeout><warmup>0</warmup>"
                            + check("it", "<http/>"), listener.real()))
        wait_for(lambda: "does not answer" in status(session)[key]["checks"]["it"].get(
            "last-error", ""), "a check without an answer")
        listener.close()
    wait_state(session, listener, "down")


def test_the_process_ends_with_the_agent(daemon, listener):
    [process] = children(daemon.process.pid, NAME)
    daemon.kill()
    wait_for(lambda: not status_of(process), "its end")
