"""The code of the Ansible collection, called without Ansible."""

import socket
import sys

import pytest
import yaml

import cli
from playbooks import PLAYBOOKS

sys.path.append(str(PLAYBOOKS))

from plugins.plugin_utils import configuration, session as sessions  # noqa: E402
from plugins.plugin_utils.change import Terms  # noqa: E402

WEB = """virtual-server:
- {name: web, address: "192.0.2.80:80", persistence: 60, real-server: ["10.0.0.1:80", 10.0.0.2 80]}
- {name: mail, address: "192.0.2.25:25"}"""


class ManagedAgent:
    def __init__(self, daemon):
        self.daemon = daemon

    def session(self):
        def connect():
            stream = socket.socket(socket.AF_UNIX)
            stream.connect(self.daemon.socket)
            return stream
        return sessions.Session(connect, "lb1")

    def apply(self, text, state="merged", member=None, **terms):
        with self.session() as session:
            return configuration.apply(session, yaml.safe_load(text), state, member,
                                       Terms(**terms))["changes"]

    def settle(self, text, state="merged", **options):
        """Apply twice. The second run must change nothing."""
        changes = self.apply(text, state, **options)
        revisions = self.noria("history")
        assert self.apply(text, state, **options) == [] and self.noria("history") == revisions
        return changes

    def gather(self, named=None, secrets=False):
        with self.session() as session:
            return configuration.gather(session, named, secrets)

    def noria(self, *words, text=None):
        done = cli.noria(self.daemon, *words, text=text)
        assert done.status == 0, done.err
        return done.out

    def running(self):
        with self.daemon.session() as session:
            return session.data("running")


@pytest.fixture(name="node")
def fixture_node(daemon_factory, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", cli.CACHE.name)
    return ManagedAgent(daemon_factory(null="all"))
