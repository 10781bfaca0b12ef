"""What speaks HTTP is a process without rights on the node."""

import contextlib
import os
import signal
import ssl

import pytest

from daemon import free_port
from kit.daemons import fixture_null_daemon  # noqa: F401 (a fixture)
from kit.metrics import settings
from netconf import wait_for
from processes import assert_without_rights, children, status_of
from status_page import BEARER, TOKEN, fetch

pytestmark = [pytest.mark.smoke, pytest.mark.loopback]


@pytest.fixture(name="port")
def fixture_port(session, certificates):
    port = free_port()
    session.set(settings(port, f"<token>{TOKEN}</token><tls><certificate>{certificates}/certificate"
                         f"</certificate><key>{certificates}/key</key></tls>"))
    return port


def page(port):
    """The status of an answer over TLS, or None."""
    with contextlib.suppress(OSError):
        return fetch(port, context=ssl._create_unverified_context(), **BEARER)[0]
    return None


def test_metrics_are_served_without_rights(daemon, port):
    wait_for(lambda: page(port) == 200, "the page")
    [process] = children(daemon.process.pid, "noria-http")
    assert_without_rights(daemon, process)


def test_metrics_are_served_again_after_a_crash_of_noria_http(daemon, port):
    wait_for(lambda: page(port) == 200, "the page")
    [first] = children(daemon.process.pid, "noria-http")
    os.kill(first, signal.SIGKILL)
    wait_for(lambda: children(daemon.process.pid, "noria-http") not in ([], [first]),
             "the next noria-http")
    wait_for(lambda: page(port) == 200, "the page")
    assert "noria-http was ended by signal 9" in daemon.log()


def test_noria_http_ends_with_the_agent(daemon, port):
    wait_for(lambda: page(port) == 200, "the page")
    [process] = children(daemon.process.pid, "noria-http")
    daemon.kill()
    wait_for(lambda: not status_of(process), "the end of noria-http")
