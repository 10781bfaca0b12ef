"""The cluster backend beside a real corosync and pacemaker."""

import os
import signal
import time

import pytest

from cli import noria
from cluster import CLUSTER, FENCE, Cluster, dummy, look, status
from kit.clusters import alarms
from kit.notifications import Subscriber
from netconf import wait_for

pytestmark = pytest.mark.engine("pacemaker")


@pytest.fixture(name="cluster", scope="module")
def fixture_cluster(tmp_path_factory):
    """Two nodes with a resource on each, a clone, and a device for fencing."""
    resources = (FENCE + dummy("web") + f'<clone id="all">{dummy("agent")}</clone>')
    with Cluster(tmp_path_factory.mktemp("cluster"), 2, resources, fencing=True) as cluster:
        yield cluster


@pytest.fixture(name="watcher")
def fixture_watcher(cluster, daemon_factory):
    """An agent on the first node that has seen all."""
    daemon = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: look(daemon, "resource", "web", "state") == "started", "the state")
    return daemon


@pytest.mark.smoke
def test_a_cluster_that_runs_is_watched(watcher):
    wait_for(lambda: look(watcher, "resource", "agent", "on-node", "node-2", "state") == "started",
             "the clone")
    found = status(watcher)
    assert found["engine"] == "pacemaker" and found["name"] == "lab"
    assert found["membership"] == found["manager"] == "running"
    assert found["quorate"] == "true" and found["votes"] == {
        "expected": "2", "total": "2", "needed": "1"}
    assert found["coordinator"] in found["node"]
    assert found["node"]["node-1"]["local"] == "true"
    other = found["node"]["node-2"]
    assert other["state"] == "online" and other["member"] == "true" and other["votes"] == "1"
    assert {link["address"]: link["connected"] for link in other["link"].values()} == {
        "10.98.0.2": "true", "10.98.1.2": "true"}
    assert found["resource"]["agent"]["member-of"] == "all"
    assert found["resource"]["web"]["agent"] == "ocf:pacemaker:Dummy"


def test_the_cluster_is_shown_by_snmp(cluster, watcher):
    def walk(part):
        lines = cluster.nodes[0].run("snmpbulkwalk", "-v2c", "-c", "public", "-OnqU",
                                     f"127.0.0.1:{watcher.snmp_port}",
                                     f".1.3.6.1.4.1.32473.1.1.5.{part}", check=False).splitlines()
        return {line.split(" ")[0].split(f".1.1.5.{part}.")[-1]: line.split(" ", 1)[1].strip('"')
                for line in lines if f".1.1.5.{part}." in line}
    found = wait_for(lambda: walk(1), "the agent to answer by SNMP")
    assert found["2.0"] == "lab" and found["4.0"] == "4" and found["5.0"] == "1"
    nodes = walk(2)
    assert (nodes["1.2.2"], nodes["1.3.2"], nodes["1.8.2"], nodes["1.9.2"]) == (
        "node-2", "4", "2", "2")
    resources = walk(3)
    [index] = [name.split(".")[-1] for name, value in resources.items()
               if name.startswith("1.2.") and value == "web"]
    assert resources[f"1.5.{index}"] == "4" and resources[f"1.10.{index}"] == "1"


def test_the_cluster_is_shown_by_the_command_line(watcher):
    def row(name):
        return next((line.split() for line in noria(watcher, "cluster").lines
                     if line.startswith(name)), [])
    wait_for(lambda: row("web")[1:2] == ["started"], "the resource")
    assert row("node-1")[1:4] == ["(this", "one)", "online"] and row("node-2")[1] == "online"
    assert row("web")[2].startswith("node-")
    wait_for(lambda: "Cluster lab (pacemaker): quorate" in noria(watcher).lines,
             "the cluster to settle")
    assert "node-2" in noria(watcher).out


def test_changes_of_the_cluster_are_told(cluster, watcher):
    with Subscriber(watcher.socket) as session:
        session.rpc('<create-subscription '
                    'xmlns="urn:ietf:params:xml:ns:netconf:notification:1.0"/>')
        cluster.nodes[1].run("crm_standby", "-v", "on")
        wait_for(lambda: look(watcher, "node", "node-2", "state") == "standby", "the standby")
        cluster.nodes[1].run("crm_standby", "-D")
        wait_for(lambda: look(watcher, "node", "node-2", "state") == "online", "the end of it")
        session.rpc("<get><filter/></get>")
        told = "".join(session.kept)
    assert "<state>standby</state><former-state>online</former-state>" in told


def test_a_link_that_is_cut_is_an_alarm(cluster, watcher):
    cluster.nodes[1].ip("link", "set", "eth1", "down")
    wait_for(lambda: look(watcher, "node", "node-2", "link", "1", "connected") == "false",
             "the link to be down")
    wait_for(lambda: ("link-down", "node-2") in alarms(watcher), "the alarm")
    cluster.nodes[1].ip("link", "set", "eth1", "up")
    wait_for(lambda: look(watcher, "node", "node-2", "link", "1", "connected") == "true",
             "the link to be up")
    wait_for(lambda: ("link-down", "node-2") not in alarms(watcher), "the alarm to clear")


def test_a_resource_that_fails_has_its_reason(cluster, watcher):
    node = cluster.nodes[0]
    node.run("cibadmin", "-C", "-o", "resources", "-X", dummy(
        "bad", '<meta_attributes id="bad-a"><nvpair id="bad-a-t" name="target-role" '
        'value="Stopped"/></meta_attributes><instance_attributes id="bad-i">'
        '<nvpair id="bad-i-f" name="fail_start_on" value="node-1"/></instance_attributes>'))
    node.run("cibadmin", "-C", "-o", "constraints", "-X",
             '<rsc_location id="bad-l" rsc="bad" node="node-2" score="-INFINITY"/>')
    node.run("crm_resource", "-r", "bad", "--meta", "-p", "target-role", "-v", "Started")
    wait_for(lambda: ("resource-failed", "bad") in alarms(watcher), "the alarm")
    found = status(watcher)
    failure = found["failure"]["bad_start_0"]
    assert failure["result"] in ("error", "Error occurred")  # the latter from pacemaker 3 on
    assert failure["time"].startswith("20")
    assert found["resource"]["bad"]["on-node"]["node-1"]["fail-count"] == "1000000"
    node.run("cibadmin", "-D", "-o", "constraints", "-X", '<rsc_location id="bad-l"/>')
    node.run("cibadmin", "-D", "-o", "resources", "-X", '<primitive id="bad"/>')
    wait_for(lambda: ("resource-failed", "bad") not in alarms(watcher), "the alarm to clear")


def test_a_cluster_manager_that_hangs_is_unknown(cluster, watcher):
    """The agent answers all the time, and guesses nothing."""
    node = cluster.nodes[0]
    node.signal(signal.SIGSTOP, "pacemaker-based")
    try:
        cluster.nodes[1].ip("link", "set", "eth1", "down")  # a reason to ask
        wait_for(lambda: look(watcher, "manager") == "unknown", "the state to be unknown")
        assert "crm_mon" in look(watcher, "reason") and not look(watcher, "resource")
        assert look(watcher, "node", "node-2", "member") == "true"
    finally:
        node.signal(signal.SIGCONT, "pacemaker-based")
        cluster.nodes[1].ip("link", "set", "eth1", "up")
    wait_for(lambda: look(watcher, "resource", "web", "state") == "started", "the state")


def test_an_idle_agent_beside_a_cluster_costs_nothing(watcher):
    """
    At most a thousandth of a processor, its children's time included. What the start, and the
    tests before, brought about may take a while on a busy machine: the cluster is to come to rest.
    """
    def used():
        fields = open(f"/proc/{watcher.process.pid}/stat", encoding="ascii").read().split()
        return sum(map(int, fields[13:17])) / os.sysconf("SC_CLK_TCK")

    def rests(seconds=20):
        before = used()
        time.sleep(seconds)  # the time that is measured
        return used() - before <= 0.001 * seconds + 0.025  # two ticks of the clock
    wait_for(rests, "an agent that costs nothing", 120)


def test_a_node_without_a_cluster_has_none(daemon):
    wait_for(lambda: look(daemon, "engine") == "none", "the agent to look")
    assert status(daemon) == {"engine": "none"}
    assert noria(daemon, "cluster").lines[0] == "No cluster runs here."
    with daemon.session() as session:
        session.set(f'<cluster xmlns="{CLUSTER}"><watch>false</watch></cluster>')
    assert status(daemon) == {}
    assert "does not watch it" in noria(daemon, "cluster").lines[0]


def test_a_node_that_ends_is_told_by_its_end(cluster, watcher):
    """Last, as a node is gone then."""
    node = cluster.nodes[1]
    node.signal(signal.SIGKILL, "pacemaker")
    node.signal(signal.SIGKILL, "corosync")
    wait_for(lambda: look(watcher, "node", "node-2", "member") == "false", "the node to leave")
    wait_for(lambda: ("node-offline", "node-2") in alarms(watcher)
             or look(watcher, "fencing-event"), "the fencing")
    wait_for(lambda: look(watcher, "fencing-event", "1", "result") == "success", "its result")
    assert look(watcher, "fencing-event", "1", "target") == "node-2"
    node.start()
    wait_for(lambda: look(watcher, "node", "node-2", "state") == "online", "the node to return")
