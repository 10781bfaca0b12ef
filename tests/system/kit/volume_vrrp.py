"""A volume that follows a VRRP instance."""

import pytest

import vrrp
from volume import REMOVAL, VolumeNode, run, volumes

OPERATION = 'xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" nc:operation="remove"'
FOLLOWS = "<resource><name>r0</name><vrrp-instance>web</vrrp-instance></resource>"
FOLLOWS_NOBODY = f"<resource><name>r0</name><vrrp-instance {OPERATION}/></resource>"


@pytest.fixture(name="node")
def fixture_node(tmp_path):
    """A node with a volume that is secondary and has data."""
    node = VolumeNode(tmp_path)
    run("ip", "link", "add", "vr0", "type", "dummy")
    run("ip", "link", "set", "vr0", "up", "multicast", "on")
    run("ip", "address", "add", "10.9.0.7/24", "dev", "vr0")
    node.start()
    node.add_volume()
    yield node
    assert node.set(f'<vrrp xmlns="{vrrp.VRRP}" {OPERATION}/>' + volumes(FOLLOWS_NOBODY)) == ""
    node.call("<secondary/>")
    assert node.set(REMOVAL) == ""
    node.stop()
    run("ip", "link", "delete", "vr0")


def instance(more=""):
    return vrrp.vrrp(vrrp.instance(interface="vr0", more=more))
