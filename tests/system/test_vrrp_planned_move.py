"""In a planned move, the old master has the addresses until the backup has taken over."""

import subprocess

import pytest

from cli import noria
from kit.vrrp_nodes import fixture_bridge, fixture_nodes  # noqa: F401 (fixtures)
from netconf import wait_for
from vrrp import ADDRESS, instance, run

pytestmark = pytest.mark.engine("keepalived")

ADDRESS_6 = "2001:db8::1"
WITH_IPV6 = (f"<excluded-address><address>{ADDRESS_6}</address><prefix-length>64</prefix-length>"
             "</excluded-address>")
NO_PREEMPTION = "<preempt><enabled>false</enabled></preempt>"


def loopback(node):
    return run("ip", "-n", node.name, "address", "show", "dev", "lo")


def start_master(nodes, **settings):
    node = nodes(1)
    node.set(instance(priority=150, **settings))
    wait_for(lambda: node.state() == "master", "the election")
    return node


def start_backup(nodes, **settings):
    node = nodes(2)
    node.set(instance(**settings))
    wait_for(lambda: node.state() == "backup", "the backup")
    return node


def changes_in_fail_over(node, log):
    """What the node's kernel reports of each virtual address: '+lo', '-eth0' and so on."""
    def mark(address):
        run("ip", "-n", node.name, "address", "replace", address, "dev", "lo")
        return address in log.read_text()

    with log.open("w") as out, subprocess.Popen(["ip", "-n", node.name, "-o", "monitor", "address"],
                                                stdout=out) as monitor:
        try:
            wait_for(lambda: mark("127.0.0.2/32"), "the monitor")
            assert noria(node.daemon, "fail-over").status == 0
            wait_for(lambda: mark("127.0.0.3/32"), "the last report")
        finally:
            monitor.kill()
    changes = {ADDRESS: [], ADDRESS_6: []}
    for line in log.read_text().splitlines():
        _, interface, _, address, *_ = line.removeprefix("Deleted").split()
        change = ("-" if line.startswith("Deleted") else "+") + interface
        seen = changes.get(address.partition("/")[0], [])
        if change not in seen + ["+eth0"]:
            seen.append(change)
    return changes


@pytest.mark.parametrize("more, expected", [
    (NO_PREEMPTION, ["+lo", "-eth0", "-lo"]),
    ("<notify-fault>/usr/bin/true</notify-fault>", ["-eth0"])], ids=["plain", "notify"])
def test_the_addresses_stay_through_a_move_where_that_is_safe(nodes, tmp_path, more, expected):
    master = start_master(nodes, more=WITH_IPV6 + more, interval=50)
    backup = start_backup(nodes, more=WITH_IPV6 + more, interval=50)
    changes = changes_in_fail_over(master, tmp_path / "log")
    assert changes[ADDRESS] == expected
    assert sorted(changes[ADDRESS_6]) == sorted(expected), "the kernel reports a new one later"
    wait_for(backup.holds, "the new master")


def test_a_move_leaves_the_address_of_a_real_server_alone(nodes):
    master = start_master(nodes)
    start_backup(nodes)
    run("ip", "-n", master.name, "address", "add", f"{ADDRESS}/32", "dev", "lo")
    before = loopback(master)
    assert noria(master.daemon, "fail-over").status == 0
    assert loopback(master) == before


def test_no_copy_outlasts_an_agent_that_dies_in_a_move(nodes):
    master = start_master(nodes, interval=300)
    assert noria(master.daemon, "fail-over", "--force").status == 0
    master.daemon.kill()
    assert f"{ADDRESS}/32" in loopback(master)
    wait_for(lambda: not master.holds(), "the kernel to delete the copy")
