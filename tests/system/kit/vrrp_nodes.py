"""Nodes on one bridge that run VRRP without a device group."""

import os

import pytest

from netconf import wait_for
from vrrp import Node, instance, run

ALARMS = "alarms/alarm-list/alarm/alarm-type-id"
REAL = "10.9.0.21"  # the address of a real server


def port_of(name):
    return f"h{name[:5]}{os.getpid()}"


def add_host(bridge, name, address):
    """Add a named namespace to the bridge. Return its port there."""
    port = port_of(name)
    run("ip", "netns", "add", name)
    run("ip", "link", "add", port, "type", "veth", "peer", "name", "eth0", "netns", name)
    run("ip", "link", "set", port, "master", bridge, "up")
    for command in (["link", "set", "lo", "up"], ["link", "set", "eth0", "up"],
                    ["addr", "add", f"{address}/24", "dev", "eth0"]):
        run("ip", "-n", name, *command)
    return port


def remove_host(name):
    """The link first: that of a namespace that is deleted goes some time later."""
    run("ip", "link", "del", port_of(name), check=False)  # A test may have deleted it.
    run("ip", "netns", "del", name)


@pytest.fixture(name="bridge")
def fixture_bridge():
    name = f"br{os.getpid()}"
    run("ip", "link", "add", name, "type", "bridge")
    run("ip", "link", "set", name, "up")
    yield name
    run("ip", "link", "del", name)


@pytest.fixture(name="nodes")
def fixture_nodes(daemon_factory, bridge):
    """Makes nodes on one bridge; configured by the tests."""
    made = []

    def make(number, null="all"):
        node = Node(number, None)
        node.port = add_host(bridge, node.name, f"10.9.0.{10 + number}")
        made.append(node)
        node.daemon = daemon_factory(null=null, prefix=["ip", "netns", "exec", node.name])
        return node

    yield make
    for node in made:
        if node.daemon:
            node.daemon.stop()
            node.kill_keepalived()
        remove_host(node.name)


@pytest.fixture(name="pair")
def fixture_pair(nodes):
    """Two nodes with one virtual router; the first is its master."""
    first, second = nodes(1), nodes(2)
    first.set(instance(priority=150))
    second.set(instance(priority=100))
    wait_for(lambda: first.state() == "master" and second.state() == "backup", "the election")
    assert first.holds() and not second.holds()
    return first, second


def pid_of(node, name):
    return int((node.daemon.run / "vrrp" / name).read_text())


def with_path(node, path):
    node.daemon.stop()
    node.daemon.prefix = node.daemon.prefix[:4] + ["env", f"PATH={path}"]
    node.daemon.start()
