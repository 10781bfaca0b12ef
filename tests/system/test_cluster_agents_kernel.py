"""Resource agents of Noria on a kernel that has IPVS and DRBD."""

import subprocess

import pytest

from kit.resource_agents import fixture_agents, run  # noqa: F401 (a fixture)
from netconf import SERVERS
from volume import REMOVAL, VolumeNode

pytestmark = [pytest.mark.kernel, pytest.mark.engine("pacemaker")]


def test_the_cluster_agent_of_virtual_servers_changes_the_kernel(agents, daemon_factory):
    daemon = daemon_factory()
    with daemon.session() as session:
        session.set(f'<virtual-servers xmlns="{SERVERS}"><virtual-server><name>web</name>'
                    "<address>10.9.0.1</address><port>80</port><enabled>false</enabled>"
                    "</virtual-server></virtual-servers>")

    def table():
        return subprocess.run(["ipvsadm", "-Sn"], capture_output=True, text=True, check=True).stdout
    for action, status, served in (("monitor", 7, False), ("start", 0, True), ("monitor", 0, True),
                                   ("stop", 0, False), ("monitor", 7, False)):
        done = run(agents, "virtual-server", action, daemon)
        assert done.returncode == status, done.stderr
        assert ("10.9.0.1:80" in table()) == served


def test_the_cluster_agent_of_volumes_changes_the_role(agents, tmp_path):
    """A stop ends the processes that use the volume, or the cluster would fence the node."""
    node = VolumeNode(tmp_path)
    node.start()
    node.add_volume()

    def act(action):
        """In a guest an agent takes seconds to begin."""
        return run(agents, "volume", action, node.daemon, resource="r0",
                   CRM_meta_timeout="60000")
    assert act("start").returncode == 0 and node.get("role") == ["Primary"]
    with open("/dev/drbd0", "rb") as device:
        user = subprocess.Popen(["sleep", "120"], stdin=device)
    assert act("stop").returncode == 0 and node.get("role") == ["Secondary"]
    assert user.wait(10) < 0
    assert act("monitor").returncode == 7
    assert node.set(REMOVAL) == ""
    node.stop()
