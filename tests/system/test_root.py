"""noria-root has the rights of the agent, which has given up most of its own."""

import os
import signal
import subprocess

import pytest

from daemon import BUILD, SANITIZED
from netconf import wait_for
from processes import children, status_of

pytestmark = pytest.mark.confined

KEPT = {"CAP_DAC_OVERRIDE": 1, "CAP_DAC_READ_SEARCH": 2, "CAP_NET_ADMIN": 12}


def root_of(daemon):
    """Just after the agent's start, a second child may briefly be named noria-root."""
    return wait_for(lambda: len(found := children(daemon.process.pid, "noria-root")) == 1 and found,
                    "one noria-root")[0]


def test_the_agent_has_given_up_rights(daemon):
    status = status_of(daemon.process.pid)
    assert int(status["CapEff"], 16) & ~sum(1 << bit for bit in KEPT.values()) == 0
    assert status["CapEff"] == status["CapPrm"]
    assert status["NoNewPrivs"] == "1"
    if not SANITIZED:
        assert status["Seccomp"] == "2"


def test_without_it_the_agent_ends_and_says_why(daemon):
    os.kill(root_of(daemon), signal.SIGKILL)
    assert daemon.process.wait(60) == 1
    daemon.process = None
    assert "noria-root or noria-commands has ended" in daemon.log()
    daemon.start()
    assert root_of(daemon)


def test_it_ends_with_the_agent(daemon):
    process = root_of(daemon)
    daemon.kill()
    wait_for(lambda: not status_of(process), "the end of noria-root")


def test_signals_of_a_terminal_are_for_the_agent(daemon):
    """Ctrl-C signals all processes of a group; a service manager may signal all of a service."""
    process = root_of(daemon)
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        os.kill(process, number)
    with daemon.session() as session:
        assert session.data("get")
    daemon.stop()
    assert not status_of(process)


def test_nobody_starts_it_by_hand():
    done = subprocess.run([BUILD / "noria-root"], stdin=subprocess.DEVNULL, capture_output=True,
                          text=True, timeout=60, check=False)
    assert done.returncode == 2
    assert "started by noriad" in done.stderr
