"""A real volume by SNMP and in Munin. Its peer is away."""

import contextlib
import pathlib
import platform
import re
import subprocess

import pytest

from daemon import free_port
from kit.metrics import METRICS, fetch, scrape
from kit.snmp import NORIA, snmp, wait_for_snmp, walk
from munin import Node
from netconf import wait_for
from volume import REMOVAL, VolumeNode, confirmed, resource, run, volumes

pytestmark = [pytest.mark.kernel, pytest.mark.engine("DRBD")]

VOLUME, PEER = f"{NORIA}.6.1.1", f"{NORIA}.6.2.1"
LINBIT = ".1.3.6.1.4.1.23302.1"
NOTIFICATIONS, LOG = ".1.3.6.1.4.1.32473.1.0", ".1.3.6.1.2.1.92.1.3.1.1.9"
SIZE = 16  # mebibytes
MINOR = 7
AWAY = "away"


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    """A node that is primary, and has written a megabyte."""
    node = VolumeNode(tmp_path_factory.mktemp("node"))
    node.start()
    node.disk_path = node.disk("disk", SIZE)
    hosts = ((platform.node(), "127.0.0.1"), (AWAY, "127.0.0.2"))
    assert node.set(volumes(resource(minor=MINOR, disk=node.disk_path, nodes=hosts))) == ""
    assert node.call("<create-metadata/>", "r0", 0) == ""
    node.until("volume/disk-state", "Inconsistent")
    assert node.call(confirmed("primary", "use-local-data")) == ""
    node.until("volume/disk-state", "UpToDate")
    node.write(f"/dev/drbd{MINOR}", 3, 17)
    wait_for_snmp(node.daemon)
    yield node
    assert node.call("<secondary/>") == ""
    assert node.set(REMOVAL) == ""
    node.stop()


def column(node, table, number):
    """The only value of a column."""
    values = list(walk(node.daemon.snmp_port, f"{table}.{number}").values())
    return values[0] if len(values) == 1 else values


def test_a_volume_has_a_row(node):
    shown = {number: column(node, VOLUME, number) for number in (3, 4, 5, 6, 7, 8, 9, 10)}
    assert shown == {3: "r0", 4: "0", 5: str(MINOR), 6: "1", 7: "3", 8: "10", 9: "2", 10: "2"}
    assert int(column(node, VOLUME, 13)) == SIZE - 1  # without DRBD's metadata
    wait_for(lambda: int(column(node, VOLUME, 15)) >= 1024, "the figures")


def test_its_peer_has_a_row(node):
    wait_for(lambda: column(node, PEER, 7) == "9", "the connection to be looked for")
    assert [column(node, PEER, number) for number in (4, 5, 6, 8, 9, 10, 11)] == [
        "r0", "0", AWAY, "1", "8", "1", "2"]


def device_of_drbdsetup():
    """What drbd-reactor reads: {name: value}."""
    lines = run("drbdsetup", "events2", "--now", "--statistics").splitlines()
    device = next(line for line in lines if line.startswith("exists device "))
    return dict(word.split(":", 1) for word in device.split()[2:])


def test_templates_for_drbd_reactor_go_on(node):
    """Names and values as that program gives them, for the same volume."""
    wait_for(lambda: int(column(node, f"{LINBIT}.2.1", 17)) >= 1024, "the figures")
    table, device = walk(node.daemon.snmp_port, f"{LINBIT}.2.1"), device_of_drbdsetup()
    expected = {1: MINOR, 2: "r0", 3: "Primary", 4: 2, 6: 2, 9: 0, 10: "UpToDate",
                11: node.disk_path, 12: 2, 13: 1, 14: device["size"], 15: 1024,
                17: device["written"], 22: 1 if device["al-suspended"] == "yes" else 2,
                23: device["blocked"], 24: 1, 32: 1, 34: 0, 35: 1, 36: 0}
    assert {number: table[f"{number}.{MINOR}"] for number in expected} == {
        number: str(value) for number, value in expected.items()}


def module_version():
    return pathlib.Path("/sys/module/drbd/version").read_text("ascii").strip()


def utilities_version():
    return re.search("^DRBDADM_VERSION=(.*)$", run("drbdadm", "--version"), re.M)[1]


def test_volume_metrics_have_the_names_of_drbd_reactor(node):
    port = free_port()
    assert node.set(f'<metrics xmlns="{METRICS}"><openmetrics><enabled>true</enabled><port>{port}'
                    "</port></openmetrics><sampling><interval>1</interval></sampling>"
                    "</metrics>") == ""
    device = device_of_drbdsetup()
    of_device = f'name="r0",volume="0",minor="{MINOR}"'

    def found():
        with contextlib.suppress(OSError):
            return scrape(port)
        return {}
    written = f"drbd_device_written_bytes_total{{{of_device}}}"
    wait_for(lambda: found().get(written, 0) >= 1 << 20, "the figures")
    values = found()
    assert values[f"drbd_device_size_bytes{{{of_device}}}"] == int(device["size"]) * 1024
    assert values['drbd_resource_role{name="r0",drbd_resource_role="Primary"}'] == 1
    assert values['drbd_resource_role{name="r0",drbd_resource_role="Secondary"}'] == 0
    assert values[f'drbd_device_state{{{of_device},drbd_device_state="UpToDate"}}'] == 1
    versions = [name for name in values if name.startswith("drbd_version{")]
    assert versions == [f'drbd_version{{kmod="{module_version()}",utils="{utilities_version()}"}}']
    assert values["drbdreactor_up"] == 1
    peer = 'drbd_peerdevice_outofsync_bytes{name="r0",conn_name='
    assert any(name.startswith(peer) for name in values)
    lint = subprocess.run(["promtool", "check", "metrics"], input=fetch(port)[2], text=True,
                          capture_output=True, check=False)
    assert (lint.returncode, lint.stdout + lint.stderr) == (0, "")


def test_versions_are_where_drbd_reactor_has_them(node):
    """Scalars without the 0 of an instance, which are found by a walk, too."""
    walked = walk(node.daemon.snmp_port, LINBIT)
    assert list(walked)[:3] == ["1.1", "1.2", f"2.1.1.{MINOR}"]
    asked = snmp("snmpget", node.daemon.snmp_port, f"{LINBIT}.1.1", f"{LINBIT}.1.2").stdout
    module, utilities = (line.split(" ")[1].strip('"') for line in asked.splitlines())
    assert [module, utilities] == [module_version(), utilities_version()]
    assert [walked["1.1"], walked["1.2"]] == [module, utilities]


def test_changes_are_notifications(node):
    told = set(walk(node.daemon.snmp_port, LOG).values())
    assert {f"{NOTIFICATIONS}.{number}" for number in (40, 42)} <= told


def test_munin_draws_volumes(node, tmp_path):
    munin = Node(tmp_path / "munin", node.daemon.snmp_port).configure(free_port())
    wait_for(lambda: int(column(node, VOLUME, 15)) >= 1024, "the figures")
    shown = {name.split("_")[-1]: value for graph in munin.fields("volumes").values()
             for name, value in graph.items()}
    assert int(shown["written.value"]) >= 1 << 20
    assert (shown["current.value"], shown["waiting.value"]) == ("1", "0")
