"""What speaks SNMP is a process without rights on the node."""

import os
import signal
import socket

import pytest

from daemon import free_port
from kit.snmp import AGENT_VERSION, NORIA, fixture_snmp_daemon, snmp, walk  # noqa: F401 (a fixture)
from kit.snmp_traps import (COLD_START, SELF_TEST, fixture_receivers,  # noqa: F401 (a fixture)
                            self_test, target)
from kit.snmp_users import agent, user, v3
from netconf import wait_for
from processes import assert_without_rights, children, status_of
from snmp_packet import GET, GETNEXT, NOTHING, answer_of, message

pytestmark = pytest.mark.confined

NAME = "noria-snmp"
BOOTS, TIME = ".1.3.6.1.6.3.10.2.1.2.0", ".1.3.6.1.6.3.10.2.1.3.0"
END_OF_VIEW = 0x82
IN_PACKETS, IN_NEXTS = ".1.3.6.1.2.1.11.1.0", ".1.3.6.1.2.1.11.16.0"


def number(daemon, name):
    return int(v3("snmpget", daemon.snmp_port, name).stdout.split()[1])


def test_the_process_has_no_rights(daemon):
    [process] = children(daemon.process.pid, NAME)
    assert_without_rights(daemon, process)
    daemon.kill()
    wait_for(lambda: not status_of(process), "its end, with the agent's")


def test_all_goes_on_after_a_crash(daemon, receivers):
    """Users, targets and addresses. For managers it is another boot, and they learn its time."""
    receiver, port = receivers().start(), free_port()
    with daemon.session() as session:
        user(session)
        session.set(agent(target(receiver.port) + "<listen><name>tcp</name><address>127.0.0.1"
                          f"</address><port>{port}</port><transport>tcp</transport></listen>"))
        before = number(daemon, BOOTS)
        [process] = children(daemon.process.pid, NAME)
        with socket.create_connection(("127.0.0.1", port), 30) as connection:
            connection.sendall(message(GET, [(AGENT_VERSION, NOTHING)]))
            assert connection.recv(1 << 16)
            os.kill(process, signal.SIGKILL)
            self_test(session, "after the crash")
            assert connection.recv(1) == b"", "its connections have ended"
        wait_for(lambda: not v3("snmpget", daemon.snmp_port, BOOTS).returncode, "an answer")
        assert number(daemon, BOOTS) == before + 1
        assert number(daemon, TIME) < 60
        assert not snmp("snmpget", port, AGENT_VERSION, host="tcp:127.0.0.1").returncode
        assert '"after the crash"' in receiver.wait(SELF_TEST)[0]
    assert "noria-snmp was ended by signal 9" in daemon.log()


def test_the_start_is_told_to_targets_that_are_configured(daemon_factory, receivers):
    """Although the agent starts before the process that sends."""
    receiver = receivers().start()
    daemon = daemon_factory(start=False, null="all")
    daemon.config.write_text(daemon.default_configuration().replace(
        "</snmp-agent>", target(receiver.port) + "</snmp-agent>"))
    daemon.start()
    wait_for(lambda: COLD_START in receiver.file.read_text(), "coldStart")


def test_what_is_read_ahead_is_counted_as_it_is_asked_for(daemon):
    """A walk has several answers of one reading."""
    with daemon.session() as session:
        user(session)
    before = [number(daemon, name) for name in (IN_PACKETS, IN_NEXTS)]
    rows = snmp("snmpwalk", daemon.snmp_port, f"{NORIA}.1.6").stdout.splitlines()
    after = [number(daemon, name) for name in (IN_PACKETS, IN_NEXTS)]
    assert len(rows) > 20
    assert after[1] - before[1] == len(rows) + 1
    assert after[0] - before[0] >= len(rows) + 1


def test_a_walk_sees_what_was_set_on_its_way(daemon):
    """What was read ahead is void once settings change."""
    names = [f"{NORIA}.1.6.1.2.{row}" for row in walk(daemon.snmp_port, f"{NORIA}.1.6.1.2")]
    assert len(names) > 8
    with daemon.session() as session, socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as manager:
        manager.settimeout(60)
        manager.connect(("127.0.0.1", daemon.snmp_port))

        def behind(name):
            manager.send(message(GETNEXT, [(name, NOTHING)]))
            return answer_of(manager.recv(1 << 16))[2][0]

        assert [behind(name)[0] for name in names[:6]] == names[1:7]
        session.set(agent(f"<view><name>little</name><include>{NORIA[1:]}.1.1</include></view>"
                          "<community><name>public</name><view>little</view></community>"))
        assert behind(names[6])[:2] == (names[6], END_OF_VIEW)
