"""Agents for playbooks to run against."""

import pathlib

import pytest

from daemon import PERMIT_ADMIN, make_user
from playbooks import calm_settings, player

SERVER = "/noria-virtual-server:virtual-servers/virtual-server"


@pytest.fixture(name="fleet")
def fixture_fleet(daemon_factory, tmp_path):
    """A daemon without a kernel, and a function that runs a playbook against it."""
    daemon = daemon_factory(start=False, null="all")
    daemon.config.write_text(daemon.default_configuration(make_user(tmp_path)) + PERMIT_ADMIN)
    daemon.start()
    play = player(tmp_path, daemon, daemon.ssh_port, ANSIBLE_CONFIG=calm_settings(tmp_path))
    play.daemon, play.folder = daemon, pathlib.Path(tmp_path)
    return play
