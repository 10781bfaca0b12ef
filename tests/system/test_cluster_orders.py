"""Orders on nodes and resources of a real cluster: each is answered when it took effect."""

import re
import signal
import sys
import time

import pytest

from cli import noria
from cluster import CLUSTER, FENCE, Cluster, advised, dummy, look, order
from daemon import AGENT, PERMIT_ADMIN
from kit.access import USERS
from manual import command_lines, fill_in
from netconf import RpcError, wait_for
from verdict import Verdict

pytestmark = pytest.mark.engine("pacemaker")

# Anywhere but on the second node it does not start.
FRAIL = dummy("frail", '<instance_attributes id="frail-i"><nvpair id="frail-i-f" '
              'name="fail_start_on" value="node-1"/></instance_attributes>')


@pytest.fixture(name="cluster", scope="module")
def fixture_cluster(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("cluster"), 2, FENCE + dummy("web") + FRAIL,
                 fencing=True) as cluster:
        yield cluster


@pytest.fixture(name="agent")
def fixture_agent(cluster, daemon_factory):
    daemon = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: look(daemon, "resource", "web", "state") == "started", "the state")
    return daemon


def where(daemon, name="web"):
    """The nodes on which a resource runs."""
    places = look(daemon, "resource", name, "on-node") or {}
    return [node for node, place in places.items() if place["state"] == "started"]


def test_a_node_of_the_cluster_stands_by_until_it_is_back(agent):
    for node, other in (("node-1", "node-2"), ("node-2", "node-1")):
        told = order(agent, "standby", node, content="<reason>new disk</reason>")
        assert told["settled"] == "true"
        assert look(agent, "node", node, "state") == "standby" and where(agent) == [other]
        held = look(agent, "node", node, "order")
        assert held["kind"] == "standby" and held["owner"] == "root"
        assert held["reason"] == "new disk"
        assert order(agent, "online", node)["settled"] == "true"
        assert look(agent, "node", node, "state") == "online"
        assert not look(agent, "node", node, "order")


def test_an_order_on_the_cluster_ends_at_its_time(agent):
    order(agent, "maintenance", "node-2", content="<duration>2</duration><wait>0</wait>")
    wait_for(lambda: look(agent, "node", "node-2", "state") == "maintenance", "the maintenance")
    wait_for(lambda: look(agent, "node", "node-2", "state") == "online", "its end")
    wait_for(lambda: not look(agent, "node", "node-2", "order"), "the end of the order")


def test_an_order_on_the_cluster_ends_when_the_cluster_is_back(cluster, agent):
    """Its time is over while pacemaker does not run, as after a node was off."""
    node = cluster.nodes[0]
    order(agent, "standby", "node-1", content="<duration>15</duration>")
    order(agent, "stop", resource="web", content="<duration>15</duration>")
    node.signal(signal.SIGTERM, "pacemakerd")
    wait_for(lambda: look(agent, "manager") == "stopped", "pacemaker to end")
    time.sleep(16)  # the time of the orders
    node.begin("pacemakerd")
    wait_for(lambda: look(agent, "node", "node-1", "state") == "online", "the end", 90)
    wait_for(lambda: where(agent), "the end of the stop", 60)
    wait_for(lambda: not look(agent, "node", "node-1", "order"), "the end of the order")
    wait_for(lambda: not look(agent, "resource", "web", "order"), "the end of the order")


def test_an_order_on_the_cluster_outlives_another_that_fails(cluster, agent):
    node, tool = cluster.nodes[0], "/usr/sbin/crm_attribute"
    order(agent, "standby", "node-2", content="<reason>disk</reason>")
    node.run("mount", "--bind", "/bin/false", tool)
    try:
        for verb in ("maintenance", "online"):
            with pytest.raises(RpcError):
                order(agent, verb, "node-2")
            held = look(agent, "node", "node-2", "order")
            assert held and held["kind"] == "standby" and held["reason"] == "disk"
    finally:
        node.run("umount", tool)
    order(agent, "online", "node-2")
    assert not look(agent, "node", "node-2", "order")


def test_changes_of_the_cluster_are_told_as_pacemaker_s_alert_agent_does(cluster, agent):
    node, traps = cluster.nodes[0], agent.folder / "traps"
    (agent.folder / "snmptrapd.conf").write_text("authCommunity log public\n")
    node.begin("snmptrapd", "-f", "-Lf", str(traps), "-On", "-C", "-c",
               str(agent.folder / "snmptrapd.conf"), "udp:127.0.0.1:1162")
    wait_for(lambda: "127.0.0.1:1162" in node.run("ss", "-lun"), "snmptrapd")
    with agent.session() as session:
        session.set(f'<snmp-agent xmlns="{AGENT}"><pacemaker-notifications>true'
                    "</pacemaker-notifications><target><name>nms</name><address>127.0.0.1</address>"
                    "<port>1162</port><community>public</community></target></snmp-agent>")
    order(agent, "stop", resource="web")
    order(agent, "start", resource="web")

    def told():
        return [line for line in traps.read_text(errors="replace").splitlines()
                if ".1.3.6.1.4.1.32723.2.1" in line and '"stopped"' in line]
    line = wait_for(told, "the trap")[0]
    assert '.32723.1.2 = STRING: "web"' in line and ".32723.1.6 = INTEGER: 0" in line
    assert '.32723.1.9 = STRING: "n/a"' in line
    node.signal(signal.SIGKILL, "snmptrapd")


def test_what_others_take_back_in_the_cluster_is_no_order_any_more(cluster, agent):
    order(agent, "standby", "node-2")
    cluster.nodes[1].run("crm_standby", "-D")
    wait_for(lambda: look(agent, "node", "node-2", "state") == "online", "the node")
    wait_for(lambda: not look(agent, "node", "node-2", "order"), "the end of the order")


def test_a_resource_of_the_cluster_is_stopped_moved_and_banned(agent):
    assert order(agent, "stop", resource="web")["settled"] == "true"
    assert look(agent, "resource", "web", "state") == "stopped"
    assert look(agent, "resource", "web", "disabled") == "true"
    order(agent, "start", resource="web")
    [node] = where(agent)
    other = {"node-1": "node-2", "node-2": "node-1"}[node]
    order(agent, "move", resource="web", content=f"<node>{other}</node>")
    assert where(agent) == [other]
    assert look(agent, "resource", "web", "order", "kind") == "move"
    with agent.session() as session:
        wait_for(lambda: "cluster-move" in Verdict(session).kinds("ordered"), "the move's note")
        order(agent, "ban", resource="web", content=f"<node>{other}</node>")
        assert where(agent) == [node] and "cluster-ban" in Verdict(session).kinds("ordered")
        order(agent, "clear", resource="web")
        wait_for(lambda: not Verdict(session).kinds("ordered"), "the end of the orders")
    assert not look(agent, "resource", "web", "order")


def test_a_group_of_the_cluster_takes_orders(cluster, agent):
    node = cluster.nodes[0]
    node.run("cibadmin", "-C", "-o", "resources", "-X",
             f'<group id="shop">{dummy("a")}{dummy("b")}</group>')
    wait_for(lambda: where(agent, "b"), "the group")
    told = order(agent, "move", resource="shop", content="<node>node-2</node>")
    assert told == {"settled": "true", "outcome": "shop runs on node-2."}
    assert look(agent, "resource", "a", "order", "kind") == "move"
    before = node.run("cibadmin", "--query", "--scope=configuration")
    assert order(agent, "move", resource="shop", content="<node>node-2</node>") == told
    assert node.run("cibadmin", "--query", "--scope=configuration") == before
    node.run("crm_resource", "-r", "shop", "--meta", "-p", "target-role", "-v", "Stopped")
    with pytest.raises(RpcError, match="a is in shop, which is stopped") as refused:
        order(agent, "start", resource="a")
    done = noria(agent, *advised(refused.value).split()[1:])
    assert "shop runs on node-2." in done.out, done.err
    node.run("crm_resource", "-r", "shop", "--meta", "-p", "is-managed", "-v", "false")
    assert "still runs" in order(agent, "stop", resource="shop")["warning"]
    node.run("crm_resource", "-r", "shop", "--meta", "-d", "is-managed")
    node.run("crm_resource", "-r", "shop", "--clear")
    node.run("cibadmin", "-D", "-o", "resources", "-X", '<group id="shop"/>')


def test_an_order_on_the_cluster_ends_itself_alone(cluster, agent):
    def constraints():
        return cluster.nodes[0].run("cibadmin", "--query", "--scope=constraints")
    order(agent, "ban", resource="web", content="<node>node-2</node><wait>0</wait>")
    order(agent, "stop", resource="web", content="<duration>1</duration><wait>0</wait>")
    wait_for(lambda: look(agent, "resource", "web", "order", "kind") == "ban", "the stop to end")
    assert "cli-ban-web-on-node-2" in constraints()
    order(agent, "stop", resource="web", content="<wait>0</wait>")
    order(agent, "ban", resource="web",
          content="<node>node-1</node><duration>1</duration><wait>0</wait>")
    wait_for(lambda: "node-1" not in constraints(), "the end of the ban")
    assert "cli-ban-web-on-node-2" in constraints()
    assert look(agent, "resource", "web", "disabled") == "true"
    assert order(agent, "start", resource="web")["outcome"] == "web runs on node-1."
    order(agent, "clear", resource="web")


def test_a_standby_of_others_in_the_cluster_ends_by_a_word_alone(cluster, agent):
    cluster.nodes[1].run("crm_standby", "--lifetime", "reboot", "-v", "on")
    wait_for(lambda: look(agent, "node", "node-2", "state") == "standby", "the standby")
    told = order(agent, "standby", "node-2", content="<duration>1</duration><wait>0</wait>")
    assert "it stays so" in told["warning"]
    wait_for(lambda: not look(agent, "node", "node-2", "order"), "the end of the order")
    assert look(agent, "node", "node-2", "state") == "standby"
    assert order(agent, "online", "node-2")["outcome"].startswith("node-2 is online")


def test_a_timed_order_on_a_node_of_the_cluster_leaves_a_lasting_one(cluster, agent,
                                                                     daemon_factory):
    """The other node's agent is given that while the timed one holds."""
    other = daemon_factory(prefix=cluster.nodes[1].prefix)
    for verb in ("standby", "maintenance"):
        order(agent, verb, "node-2", content="<duration>2</duration><wait>0</wait>")
        order(other, verb, "node-2", content="<wait>0</wait>")
    wait_for(lambda: not look(agent, "node", "node-2", "order"), "the end of the timed orders")
    nodes = cluster.nodes[0].run("cibadmin", "--query", "--scope=nodes")
    assert 'name="standby" value="on"' in nodes and 'name="maintenance" value="true"' in nodes
    assert order(other, "online", "node-2")["outcome"].startswith("node-2 is online")


# Runs on the node, where the agent listens.
AS_ADMIN = """
import sys
from ncclient import manager, xml_
with manager.connect(host="127.0.0.1", port=sys.argv[1], username="admin", password="secret",
                     hostkey_verify=False, allow_agent=False, look_for_keys=False) as client:
    for text in sys.argv[2:]:
        client.dispatch(xml_.to_ele(text))
"""


def test_a_timed_order_on_the_cluster_leaves_a_longer_one_of_another_user(cluster, daemon_factory):
    agent = daemon_factory(start=False, prefix=cluster.nodes[0].prefix)
    agent.config.write_text(agent.default_configuration(USERS) + PERMIT_ADMIN)
    agent.start()
    cases = (("resource", "web", "stop", "<duration>3600</duration>", "start"),
             ("node", "node-2", "standby", "", "online"))
    cluster.nodes[0].run(sys.executable, "-c", AS_ADMIN, str(agent.ssh_port), *(
        f'<action xmlns="urn:ietf:params:xml:ns:yang:1"><cluster xmlns="{CLUSTER}"><status><{kind}>'
        f"<name>{name}</name><{verb}>{more}<wait>0</wait></{verb}></{kind}></status></cluster>"
        "</action>" for kind, name, verb, more, _ in cases))
    before = cluster.nodes[0].run("cibadmin", "--query", "--scope=configuration")
    for kind, name, verb, _, _ in cases:
        told = order(agent, verb, **{kind: name}, content="<duration>1</duration><wait>0</wait>")
        assert "admin has ordered that before: it stays so" in told["warning"]
        assert look(agent, kind, name, "order", "owner") == "admin"
    assert cluster.nodes[0].run("cibadmin", "--query", "--scope=configuration") == before
    for kind, name, _, _, end in cases:
        order(agent, end, **{kind: name})


def test_another_agent_of_the_cluster_ends_the_orders_of_a_dead_one(cluster, agent,
                                                                    daemon_factory):
    other = daemon_factory(prefix=cluster.nodes[1].prefix)
    order(other, "stop", resource="web", content="<duration>4</duration><wait>0</wait>")
    order(other, "standby", "node-2", content="<duration>4</duration><wait>0</wait>")
    other.kill()
    wait_for(lambda: "noria-" not in cluster.nodes[0].run("cibadmin", "--query"), "their end", 60)
    wait_for(lambda: where(agent) and look(agent, "node", "node-2", "state") == "online",
             "the resource and the node")


def test_a_timed_move_in_the_cluster_leaves_a_ban(cluster, agent):
    cluster.nodes[1].run("crm_resource", "-r", "web", "--ban", "-N", "node-2")
    move = "<node>node-2</node><duration>60</duration>"
    with pytest.raises(RpcError, match="the ban of web from node-2") as refused:
        order(agent, "move", resource="web", content=move)
    assert not look(agent, "resource", "web", "order")
    assert noria(agent, *advised(refused.value).split()[1:]).status == 0
    assert order(agent, "move", resource="web", content=move)["outcome"] == "web runs on node-2."
    order(agent, "clear", resource="web")


def test_a_resource_of_the_cluster_that_can_migrate_is_not_stopped(cluster, agent):
    """As a virtual machine: it runs on while it moves."""
    with agent.session() as session:
        session.set(f'<cluster xmlns="{CLUSTER}"><resource><name>guest</name>'
                    "<provider>pacemaker</provider><type>Dummy</type><option>"
                    "<name>allow-migrate</name><value>true</value></option></resource></cluster>")
        wait_for(lambda: where(agent, "guest"), "the resource")
        [node] = where(agent, "guest")
        order(agent, "standby", node)
        assert where(agent, "guest") == [{"node-1": "node-2", "node-2": "node-1"}[node]]
        assert "guest_migrate_from_0" in cluster.nodes[0].run(
            "crm_resource", "--list-operations", "--resource=guest")
        order(agent, "online", node)
        session.set(f'<cluster xmlns="{CLUSTER}"><resource nc:operation="delete">'
                    "<name>guest</name></resource></cluster>")


def test_a_cleanup_in_the_cluster_says_whether_it_failed_again(agent):
    order(agent, "ban", resource="frail", content="<node>node-2</node>")
    assert look(agent, "resource", "frail", "state") == "stopped"
    assert order(agent, "cleanup", resource="frail")["failed-again"] == "true"
    order(agent, "clear", resource="frail")
    assert order(agent, "cleanup", resource="frail")["failed-again"] == "false"
    assert where(agent, "frail") == ["node-2"]


def test_orders_on_what_the_cluster_lacks_are_refused(agent):
    for verb, target in (("standby", {"node": "node-9"}), ("stop", {"resource": "--help"})):
        with pytest.raises(RpcError) as refused:
            order(agent, verb, **target)
        assert refused.value.tag == "data-missing"
    with pytest.raises(RpcError) as refused:
        order(agent, "fence", "node-2")
    assert refused.value.tag in ("missing-element", "data-missing")
    assert look(agent, "node", "node-2", "state") == "online"


def test_what_the_page_on_clusters_shows_can_be_applied(cluster, agent):
    for line, text in command_lines("docs/clusters.md"):
        if "engine heartbeat" in text:  # test_cluster_heartbeat_files.py applies it
            continue
        if "stonith-watchdog-timeout" in text:  # clusters-quorum.scene applies it, with sbd
            continue
        # A volume needs DRBD, so a dummy takes its place. clusters.scene has the real one.
        text = re.sub(r"^.* provider noria type volume .*\n", "", text, flags=re.M)
        for address in re.findall(r" node node-1 .*address (\S+)", text):
            cluster.nodes[0].ip("address", "replace", address, "dev", "lo")
        devices = "".join(f"cluster resource {device} class stonith type fence_dummy\n"
                          for device in re.findall(r" device (\w+)$", text, re.M))
        others = "".join(f"cluster resource {name} provider pacemaker type Dummy\n"
                         for name in re.findall(r" first (volume|disk) ", text))
        for call in ("load -", "validate", "discard"):
            done = noria(agent, *call.split(),
                         text=f"{devices}{others}{fill_in(text)}\ncluster adopt true\n")
            if call == "validate" and " totem key " in text:  # another cluster runs here
                assert "stop the cluster on all nodes" in done.err
            else:
                assert done.status == 0, f"clusters.md, line {line}: {done.err}\n{text}"


def test_a_node_of_the_cluster_is_fenced_by_an_explicit_word(cluster, agent):
    """Last, as that node ends its cluster then."""
    with agent.session() as session:
        assert "<settled" in session.rpc(f'<wait-until-settled xmlns="{CLUSTER}"/>')
    order(agent, "fence", "node-2", content="<confirm>fence</confirm>")
    found = look(agent, "fencing-event", "1")
    assert found["target"] == "node-2" and found["result"] == "success"
    assert where(agent) == ["node-1"]
    wait_for(lambda: not cluster.nodes[1].pids("corosync"), "the node to end")
