"""The cluster backend beside a real Heartbeat 3."""

import os
import signal

import pytest

from cluster import CLUSTER, COROSYNC, NODE, look, order, status
from heartbeat import HeartbeatCluster, names
from kit.clusters import alarms, text_of
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("Heartbeat")

ALL = ["mail", "web"]


@pytest.fixture(name="cluster", scope="module")
def fixture_cluster(tmp_path_factory):
    """Two nodes; a group of two resources prefers the first one."""
    with HeartbeatCluster(tmp_path_factory.mktemp("heartbeat")) as cluster:
        yield cluster


@pytest.fixture(name="watcher")
def fixture_watcher(cluster, daemon_factory):
    """An agent on the first node that has seen all."""
    daemon = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: look(daemon, "resource", "Demo::web", "state") == "started", "the state")
    return daemon


def holder(daemon):
    """The nodes that the agent says a resource runs on."""
    return list(look(daemon, "resource", "Demo::web", "on-node") or {})


@pytest.mark.smoke
def test_a_heartbeat_that_runs_is_watched(watcher):
    found = status(watcher)
    assert found["engine"] == "heartbeat"
    assert found["membership"] == found["manager"] == "running"
    assert found["node"]["node-1"]["local"] == "true"
    other = found["node"]["node-2"]
    assert (other["state"], other["member"], other["resources"]) == ("online", "true", "0")
    assert {link["address"]: link["connected"] for link in other["link"].values()} == {
        "eth0": "true", "eth1": "true"}
    web = found["resource"]["Demo::web"]
    assert web["agent"] == "heartbeat:Demo" and web["member-of"] == "Demo::web"
    assert list(web["on-node"]) == ["node-1"]
    assert not alarms(watcher)


def test_resources_are_given_up_and_taken_back(cluster, watcher):
    first, second = cluster.nodes
    assert order(watcher, "standby", node="node-1")["settled"] == "true"
    assert names(first) == [] and names(second) == ALL and holder(watcher) == ["node-2"]
    assert look(watcher, "node", "node-1", "order", "kind") == "standby"
    assert order(watcher, "online", node="node-1")["settled"] == "true"
    assert names(first) == ALL and names(second) == [] and holder(watcher) == ["node-1"]
    assert not look(watcher, "node", "node-1", "order")
    assert order(watcher, "move", resource="Demo::mail",
                 content="<node>node-2</node>")["settled"] == "true"
    assert names(second) == ALL
    assert order(watcher, "clear", resource="Demo::mail")["settled"] == "true"
    assert names(first) == ALL


def test_what_heartbeat_lacks_is_refused_with_what_it_offers(watcher):
    with pytest.raises(RpcError, match="use standby"):
        order(watcher, "maintenance", node="node-1")
    with pytest.raises(RpcError, match="out of the configuration"):
        order(watcher, "stop", resource="Demo::web")
    assert not look(watcher, "node", "node-1", "order")
    with watcher.session() as session, pytest.raises(RpcError, match="set engine to heartbeat"):
        session.set(f'<cluster xmlns="{CLUSTER}"><resource><name>web</name><type>Dummy</type>'
                    "</resource></cluster>")


def test_a_link_of_heartbeat_that_is_cut_is_an_alarm(cluster, watcher):
    cluster.nodes[1].ip("link", "set", "eth1", "down")
    wait_for(lambda: ("link-down", "node-2") in alarms(watcher), "the alarm")
    cluster.nodes[1].ip("link", "set", "eth1", "up")
    wait_for(lambda: ("link-down", "node-2") not in alarms(watcher), "the alarm to clear")


def test_files_of_heartbeat_that_differ_are_an_alarm(cluster, watcher, daemon_factory):
    """Each node's agent tells the other one's what it has."""
    second = cluster.nodes[1]
    other = daemon_factory(prefix=second.prefix)
    files = second.folder / "ha.d" / "haresources"
    before = files.read_text()
    second.write("haresources", before + "node-2 Demo::more\n")
    for daemon in (watcher, other):
        wait_for(lambda one=daemon: ("files-differ", "") in alarms(one), "the alarm")
    assert "/etc/ha.d: haresources." in text_of(watcher, "cluster-files-differ")
    second.write("haresources", f"# by hand\n{before}")
    for daemon in (watcher, other):
        wait_for(lambda one=daemon: ("files-differ", "") not in alarms(one), "the alarm to clear")


def test_a_second_cluster_manager_beside_heartbeat_is_an_alarm(cluster, watcher):
    node = cluster.nodes[0]
    (node.folder / "etc" / "corosync.conf").write_text(
        COROSYNC.format(name="lab", two=0, nodes=NODE.format(number=1)))
    node.run("corosync")
    wait_for(lambda: ("engines-compete", "") in alarms(watcher), "the alarm")
    assert look(watcher, "engine") == "heartbeat"
    node.signal(signal.SIGKILL, "corosync")
    wait_for(lambda: ("engines-compete", "") not in alarms(watcher), "the alarm to clear")


def test_a_node_whose_heartbeat_is_stopped_has_not_failed(cluster, watcher):
    node = cluster.nodes[1]
    node.run("/usr/libexec/heartbeat/heartbeat", "-k")
    wait_for(lambda: look(watcher, "node", "node-2", "state") == "offline", "the node to leave")
    assert ("node-offline", "node-2") not in alarms(watcher)
    assert holder(watcher) == ["node-1"]
    with pytest.raises(RpcError, match="both nodes are online"):
        order(watcher, "standby", node="node-1")
    node.start()
    wait_for(lambda: look(watcher, "node", "node-2", "state") == "online", "the node to return")


def test_a_heartbeat_that_hangs_is_unknown_and_one_that_ends_is_gone(cluster, watcher):
    """Last, as the other node takes over meanwhile."""
    node = cluster.nodes[0]
    master = int(node.run("cat", "/run/heartbeat.pid"))
    os.kill(master, signal.SIGSTOP)
    wait_for(lambda: look(watcher, "membership") == "unknown", "the state to be unknown")
    assert "does not answer" in look(watcher, "reason") and not look(watcher, "resource")
    os.kill(master, signal.SIGCONT)
    wait_for(lambda: look(watcher, "membership") == "running", "the state")
    node.signal(signal.SIGKILL, "heartbeat")
    wait_for(lambda: look(watcher, "engine") == "none", "the end of Heartbeat to be seen")
