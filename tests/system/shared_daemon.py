"""
Fixtures by which the tests of a file share one agent. A start costs more than most tests.

A file that imports both fixtures keeps its 'daemon', 'session' and own fixtures. The first agent
that they make for a test is the shared one. After the test, it gets its first configuration back.
Its log, history, events, counts, cleared alarms, orders and files stay. A test that reads or leaves
such things, or that ends the agent, needs @own_daemon. A test that asks for 'daemon_factory' itself
has its own agents, too.
"""

import contextlib
import inspect
import re

import pytest

from daemon import Daemon
from netconf import RpcError, wait_for

SESSIONS = ('<filter><netconf-state xmlns="urn:ietf:params:xml:ns:yang:ietf-netconf-monitoring">'
            "<sessions/></netconf-state></filter>")
ALARMS = ('<filter><alarms xmlns="urn:ietf:params:xml:ns:yang:ietf-alarms"><alarm-list/></alarms>'
          "</filter>")


def own_daemon(test):
    """Decorates a test that cannot share the agent of its file."""
    test.has_own_daemon = True
    return test


def end_other_sessions(session):
    def is_alone():
        numbers = re.findall(r"<session-id>(\d+)<", session.data("get", SESSIONS))
        others = set(numbers) - {str(session.id)}
        for number in others:
            with contextlib.suppress(RpcError):  # it has just ended
                session.rpc(f"<kill-session><session-id>{number}</session-id></kill-session>")
        return not others
    wait_for(is_alone, "the end of the test's sessions")


class SharedDaemon(Daemon):
    """An agent that runs on from test to test. It refuses what needs an agent of the test's own."""

    def __init__(self, folder, **options):
        super().__init__(folder, **options)
        self.options, self.first_file = options, self.config.read_text()
        self.loaded_file = self.first_running = None
        self.is_lent = False

    def start(self, wait=True):
        """An agent that already runs takes its configuration file, if a fixture has changed it."""
        self.refuse_if_lent("starts the agent")
        if not self.process:
            super().start(wait)
        assert self.process.args == self.command(), "other arguments need @own_daemon"
        if (text := self.config.read_text()) != self.loaded_file:
            with self.session() as session:
                if self.loaded_file is not None:
                    session.edit(text, target="running", operation="replace")
                self.loaded_file, self.first_running = text, session.data("running")
        self.is_lent = True
        return self

    def reset(self):
        """Put the configuration back. Return whether the agent is fit for another test."""
        self.is_lent = False
        self.config.write_text(self.first_file)
        with contextlib.suppress(RpcError), self.session() as session:
            end_other_sessions(session)
            session.rpc("<discard-changes/>")
            session.edit(self.first_running, target="running", operation="replace")
            return (session.data("running") == session.data("candidate") == self.first_running
                    and "<is-cleared>false" not in session.data("get", ALARMS))
        return False

    def refuse_if_lent(self, deed):
        assert not self.is_lent, f"a test that {deed} needs @own_daemon"

    def log(self):
        self.refuse_if_lent("reads the log")
        return super().log()

    def stop(self):
        self.refuse_if_lent("stops the agent")
        super().stop()

    def kill(self):
        self.refuse_if_lent("kills the agent")
        super().kill()


class Lender:
    """Keeps one agent between the tests of a file."""

    def __init__(self, folders):
        self.folders, self.idle = folders, None

    def lend(self, options):
        if self.idle and self.idle.options != options:
            self.stop_idle()
        daemon, self.idle = self.idle, None
        return daemon or SharedDaemon(self.folders.mktemp("shared"), **options)

    def take_back(self, daemon):
        try:
            if daemon.is_lent and daemon.reset():
                self.idle = daemon
        finally:
            if not self.idle:
                daemon.stop()

    def stop_idle(self):
        """A sanitizer's report of a leak fails the test at whose beginning or end this comes."""
        daemon, self.idle = self.idle, None
        if daemon:
            daemon.stop()


@pytest.fixture(name="lender", scope="module")
def fixture_lender(tmp_path_factory):
    lender = Lender(tmp_path_factory)
    yield lender
    lender.stop_idle()


@pytest.fixture(name="daemon_factory")
def fixture_sharing(request, lender, daemon_factory):
    """Stands in for the factory of conftest.py, and leaves all further agents to it."""
    test = request.function
    if hasattr(test, "has_own_daemon") or "daemon_factory" in inspect.signature(test).parameters:
        if request.node.get_closest_marker("kernel"):  # two agents would manage one IPVS table
            lender.stop_idle()
        yield daemon_factory
        return
    lent = []

    def make(start=True, **options):
        if lent:
            return daemon_factory(start, **options)
        lent.append(lender.lend(options))
        return lent[0].start() if start else lent[0]

    yield make
    for daemon in lent:
        lender.take_back(daemon)
