"""Agents for the fixture 'daemon'. A file imports one of them in place of that of conftest.py."""

import pytest


@pytest.fixture(name="daemon")
def fixture_null_daemon(daemon_factory):
    """Null backends stand in for all that need a kernel."""
    return daemon_factory(null="all")


@pytest.fixture(name="daemon")
def fixture_ipvs_daemon(ipvs, daemon_factory):
    """With the null backend beside the real ones, on an empty IPVS table."""
    return daemon_factory(null=True)


@pytest.fixture(name="daemon")
def fixture_plain_ipvs_daemon(ipvs, daemon_factory):
    """With the real backends alone, on an empty IPVS table."""
    return daemon_factory()


@pytest.fixture(name="daemon")
def fixture_plain_daemon(daemon_factory):
    """With the real backends alone."""
    return daemon_factory()


def configured(daemon, content):
    """The agent, after it has committed this configuration."""
    with daemon.session() as session:
        session.set(content)
    return daemon
