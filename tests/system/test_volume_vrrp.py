"""A volume and an address that move together. The other node is away."""

import os
import signal

import pytest

import vrrp
from kit.volume_vrrp import (FOLLOWS, FOLLOWS_NOBODY, OPERATION,  # noqa: F401 (a fixture)
                             fixture_node, instance)
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import stays, wait_for
from volume import VOLUME, run, volumes

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

TRACKS = f'<track-volume xmlns="{VOLUME}"><resource>r0</resource></track-volume>'


def state_of_instance(node):
    with node.daemon.session() as session:
        return session.get("vrrp/instance/state")


def test_a_volume_does_not_follow_an_instance_that_was_deleted(node):
    """The next one of its name is another one: here it takes no part."""
    assert node.set(instance() + volumes(FOLLOWS)) == ""
    node.until("role", "Primary")
    assert node.set(f'<vrrp xmlns="{vrrp.VRRP}" {OPERATION}/>' + volumes(FOLLOWS_NOBODY)) == ""
    assert node.call("<secondary/>") == ""
    assert node.set(instance("<enabled>false</enabled>") + volumes(FOLLOWS)) == ""
    stays(lambda: node.is_("role", "Secondary"), "the role", 5)


def test_an_address_follows_a_volume(node):
    assert node.set(instance(TRACKS)) == ""
    wait_for(lambda: state_of_instance(node) == ["fault"], "the address to be elsewhere")
    assert node.call("<primary/>") == ""
    wait_for(lambda: state_of_instance(node) == ["master"], "the address")
    assert node.call("<secondary/>") == ""
    wait_for(lambda: state_of_instance(node) == ["fault"], "the address to go")


def test_a_volume_follows_the_address_that_a_hung_keepalived_has_lost(bridge, nodes, node):
    run("ip", "address", "flush", "dev", "vr0")
    run("ip", "address", "add", "10.9.0.7/24", "dev", bridge)
    preferred = vrrp.instance(priority=150, interface=bridge)
    assert node.set(vrrp.vrrp(preferred) + volumes(FOLLOWS)) == ""
    node.until("role", "Primary")
    child = int((node.daemon.run / "vrrp" / "vrrp.pid").read_text())
    other = nodes(2)
    os.kill(child, signal.SIGSTOP)
    try:
        other.set(vrrp.instance())
        node.until("role", "Secondary")
        other.set('<instance nc:operation="delete"><name>web</name></instance>')
        wait_for(lambda: not other.holds(), "the other master to end")
    finally:
        os.kill(child, signal.SIGCONT)
    node.until("role", "Primary")
