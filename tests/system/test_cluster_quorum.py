"""Three nodes of a real cluster that lose each other."""

import re

import pytest

from cluster import CLUSTER, FENCE, Cluster, dummy, look, order
from kit.clusters import alarms, kill
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("pacemaker")

# Where the resources run as long as they can.
PLACES = {"web": "node-3", "mail": "node-1"}


@pytest.fixture(name="cluster", scope="module")
def fixture_cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("cluster"), 3,
                 FENCE + "".join(dummy(name) for name in PLACES), fencing=True) as cluster:
        for name, node in PLACES.items():
            cluster.nodes[0].run("cibadmin", "-C", "-o", "constraints", "-X",
                                 f'<rsc_location id="at-{name}" rsc="{name}" node="{node}" '
                                 'score="100"/>')
        yield cluster


def place(agent, resource="web"):
    """The node that runs a resource."""
    found = look(agent, "resource", resource, "on-node") or {}
    return [node for node, here in found.items() if here["state"] == "started"]


def fenced(agent, node):
    """Whether a node was fenced."""
    events = (look(agent, "fencing-event") or {}).values()
    return any(event["target"] == node and event.get("result") == "success" for event in events)


def test_a_node_of_the_cluster_whose_links_are_all_cut_is_fenced(cluster, daemon_factory):
    here, there = (daemon_factory(prefix=cluster.nodes[number].prefix) for number in (0, 2))
    wait_for(lambda: place(here) == ["node-3"] and place(there) == ["node-3"], "the resource", 60)
    for link in ("eth0", "eth1"):
        cluster.nodes[2].ip("link", "set", link, "down")
    wait_for(lambda: fenced(here, "node-3"), "the fencing", 60)
    wait_for(lambda: ("node-offline", "node-3") in alarms(here), "the alarm of the node")
    assert look(here, "quorate") == "true"
    wait_for(lambda: place(here) in (["node-1"], ["node-2"]), "another node to take over", 60)
    wait_for(lambda: ("quorum-lost", "") in alarms(there), "the node that is alone to tell")
    assert look(there, "quorate") == "false"
    kill(cluster.nodes[2])
    for link in ("eth0", "eth1"):
        cluster.nodes[2].ip("link", "set", link, "up")
    cluster.nodes[2].start()
    wait_for(lambda: place(here) == ["node-3"] and place(there) == ["node-3"], "its return", 90)
    wait_for(lambda: not {("quorum-lost", ""), ("node-offline", "node-3")} & (
        alarms(here) | alarms(there)), "the alarms to clear")


def test_levels_of_fencing_of_the_cluster_are_tried_in_their_order(cluster, daemon_factory):
    """The first device fails, and with it alone the node cannot be fenced: it is unclean. The
    second one, of the next level, does it."""
    agent = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: place(agent), "the resource", 60)
    broken = ("<resource><name>broken</name><class>stonith</class><type>fence_dummy</type>"
              "<parameter><name>type</name><value>fail</value></parameter>"
              "<parameter><name>pcmk_host_list</name><value>node-2</value></parameter>"
              "<parameter><name>pcmk_reboot_timeout</name><value>3s</value></parameter></resource>")
    level = ("<fencing-level><name>{0}</name><node>node-2</node><level>{1}</level>"
             "<device>{2}</device></fencing-level>")
    with agent.session() as session:
        session.set(f'<cluster xmlns="{CLUSTER}">{broken}{level.format("first", 1, "broken")}'
                    "</cluster>")
        kill(cluster.nodes[1])
        expected = {("node-unclean", "node-2"), ("fencing-failed", "node-2")}
        wait_for(lambda: expected <= alarms(agent), "the alarms of a node that cannot be fenced")
        assert look(agent, "node", "node-2", "state") == "unclean"
        session.set(f'<cluster xmlns="{CLUSTER}">{level.format("second", 2, "fence")}</cluster>')
        with pytest.raises(RpcError, match="same node, level"):
            session.set(f'<cluster xmlns="{CLUSTER}">{level.format("third", 2, "fence")}</cluster>')
        session.rpc("<discard-changes/>")
    levels = cluster.nodes[0].run("cibadmin", "--query", "--scope=fencing-topology")
    assert 'devices="broken"' in levels and 'devices="fence"' in levels
    order(agent, "fence", node="node-2", content="<confirm>fence</confirm><wait>0</wait>")
    wait_for(lambda: fenced(agent, "node-2"), "the fencing", 60)
    wait_for(lambda: not expected & alarms(agent), "the alarms to clear")
    log = "".join((node.folder / "pacemaker-log" / "pacemaker.log").read_text()
                  for node in cluster.nodes)
    assert re.search("'reboot' .* targeting node-2 using broken (returned [1-9]|could not)", log)
    cluster.nodes[1].start()
    wait_for(lambda: look(agent, "node", "node-2", "state") == "online", "the node to return", 90)


def test_a_cluster_that_loses_quorum_gets_it_back(cluster, daemon_factory):
    agent = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: place(agent, "mail") == ["node-1"], "the resource", 60)
    for node in cluster.nodes[1:]:
        kill(node)
    wait_for(lambda: ("quorum-lost", "") in alarms(agent), "the alarm", 60)
    assert look(agent, "quorate") == "false"
    assert look(agent, "votes") == {"expected": "3", "total": "1", "needed": "2"}
    wait_for(lambda: look(agent, "resource", "mail", "state") == "stopped",
             "the resource to stop", 60)
    cluster.nodes[1].start()
    wait_for(lambda: look(agent, "quorate") == "true", "the quorum", 60)
    wait_for(lambda: place(agent, "mail") == ["node-1"], "the resource to run again", 90)
    wait_for(lambda: ("quorum-lost", "") not in alarms(agent), "the alarm to clear")
