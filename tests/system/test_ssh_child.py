"""What speaks SSH is a process without rights on the node."""

import os
import signal

import pytest

from daemon import PERMIT_ADMIN
from kit.ssh import PASSWORD, connect, hash_of
from netconf import wait_for
from processes import assert_without_rights, children, status_of

pytestmark = pytest.mark.confined


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    daemon = daemon_factory(start=False, null=True)
    daemon.config.write_text(daemon.default_configuration(
        f"<user><name>admin</name><password>{hash_of(PASSWORD)}</password></user>") + PERMIT_ADMIN)
    return daemon.start()


def test_the_process_of_a_client_has_no_rights(daemon):
    [first] = children(daemon.process.pid, "noria-ssh")
    with connect(daemon, password=PASSWORD):
        [client] = children(first, "noria-ssh")
        for pid in (first, client):
            assert_without_rights(daemon, pid)
    wait_for(lambda: not children(first, "noria-ssh"), "the end of the client's process")


def test_a_crash_of_one_client_leaves_the_others(daemon):
    [first] = children(daemon.process.pid, "noria-ssh")
    one = connect(daemon, password=PASSWORD)
    [process] = children(first, "noria-ssh")
    with connect(daemon, password=PASSWORD) as other:
        os.kill(process, signal.SIGKILL)
        wait_for(lambda: not one.connected, "the end of the connection")
        assert "<data" in other.get_config("running").data_xml


def test_clients_are_served_again_after_a_crash_of_noria_ssh(daemon):
    [first] = children(daemon.process.pid, "noria-ssh")
    os.kill(first, signal.SIGKILL)
    wait_for(lambda: children(daemon.process.pid, "noria-ssh") not in ([], [first]),
             "the next noria-ssh")
    with connect(daemon, password=PASSWORD) as client:
        assert client.connected
    assert "noria-ssh was ended by signal 9" in daemon.log()


def test_the_process_of_a_client_ends_with_its_connection(daemon):
    [first] = children(daemon.process.pid, "noria-ssh")
    connect(daemon, password=PASSWORD).close_session()
    wait_for(lambda: not children(first, "noria-ssh"), "the end of the client's process", 10)
    client = connect(daemon, password=PASSWORD)
    daemon.stop()
    assert "did not end within" not in daemon.log()
    wait_for(lambda: not client.connected, "the end of the connection")


def test_noria_ssh_ends_with_the_agent(daemon):
    [first] = children(daemon.process.pid, "noria-ssh")
    daemon.kill()
    wait_for(lambda: not status_of(first), "the end of noria-ssh")
