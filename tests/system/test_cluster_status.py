"""The verdict on a node whose cluster the agent has configured, with the real engines."""

import contextlib
import os
import signal

import pytest

from cli import noria
from cluster import Cluster, look, order
from heartbeat import HeartbeatCluster
from kit.clusters import configure, nodes, removed, resource
from kit.heartbeat_files import configuration
from machine import hanging
from netconf import wait_for
from verdict import Verdict
from write_back import holds_with_defaults

pytestmark = pytest.mark.engine("pacemaker")

SETTINGS = "<without-fencing>true</without-fencing>"
RESOURCES = (
    "<option><name>stonith-enabled</name><value>false</value></option>"
    "<group><name>shop</name>"
    + (resource("disk") + resource("web")).replace("resource>", "member>") + "</group>"
    "<clone><name>pg-clone</name><promotable>true</promotable><member><name>pg</name>"
    "<provider>pacemaker</provider><type>Stateful</type></member></clone>")


def conditions(agent):
    """The conditions of the cluster. The machine may lack other engines."""
    with agent.session() as session:
        return [each for each in Verdict(session).conditions if "cluster" in each.resource]


def wait_until_well(agent):
    """Returns the kinds of the orders."""
    wait_for(lambda: all(each.nature == "ordered" for each in conditions(agent)),
             "a cluster that is well", 120)
    return {each.kind for each in conditions(agent)}


def wait_for_fault(agent, *kinds):
    """Wait, for the minute that is promised, until one of some kinds is a warning or worse."""
    return wait_for(lambda: [each for each in conditions(agent)
                             if each.kind in kinds and each.status != "well"], f"{kinds}")[0]


def alarms_so_far(agent):
    """The types of the cluster's alarms, with those that are cleared."""
    with agent.session() as session:
        rows = zip(session.get("alarms/alarm-list/alarm/alarm-type-id"),
                   session.get("alarms/alarm-list/alarm/resource"))
    return [kind for kind, path in rows if "cluster" in path]


@contextlib.contextmanager
def configured(cluster, daemon_factory, content):
    """An agent on each node of a cluster. The agents end before the cluster does."""
    with cluster, contextlib.ExitStack() as stack:
        agents = [daemon_factory(prefix=node.prefix) for node in cluster.nodes]
        for agent in agents:
            stack.callback(agent.stop)
            with agent.session() as session:
                session.set(content)
        yield agents


@pytest.fixture(name="alone")
def fixture_alone(tmp_path, daemon_factory):
    """A cluster of one node with resources, and its agent."""
    cluster = Cluster(tmp_path, 1, start=False)
    with configured(cluster, daemon_factory, nodes(1, SETTINGS)) as [agent]:
        configure(agent, RESOURCES)
        wait_until_well(agent)
        yield cluster.nodes[0], agent


def test_the_verdict_on_a_healthy_pair_has_no_alarm(tmp_path, daemon_factory):
    """Through a start, commits, orders and moves."""
    cluster = Cluster(tmp_path, 2, start=False)
    with configured(cluster, daemon_factory, nodes(2, SETTINGS)) as agents:
        for agent in agents:
            configure(agent, RESOURCES)
        here = agents[0]
        assert wait_until_well(here) == set()
        with here.session() as session:
            holds_with_defaults(session, lambda: cluster.nodes[0].run(
                "sh", "-c", "cat /etc/corosync/corosync.conf; cibadmin -Q -o resources; "
                "cibadmin -Q -o constraints"))
        for node in ("node-1", "node-2"):
            order(here, "move", resource="pg-clone", content=f"<node>{node}</node>")
            places = look(here, "resource", "pg", "on-node")
            assert {name: place["state"] for name, place in places.items()} == {
                "node-1": "unpromoted", "node-2": "unpromoted", node: "promoted"}
            shown = " ".join(noria(here, "cluster").out.split())
            assert f"{node} (promoted)" in shown and shown.count("(promoted)") == 1
        order(here, "clear", resource="pg-clone")
        order(here, "stop", resource="disk")
        assert wait_until_well(here) == {"cluster-stop"}
        order(here, "start", resource="disk")
        order(here, "standby", node="node-2")
        assert wait_until_well(here) == {"cluster-standby"}
        order(here, "online", node="node-2")
        order(here, "ban", resource="pg-clone", content="<node>node-2</node>")
        for agent in agents:
            wait_for(lambda agent=agent: wait_until_well(agent) == {"cluster-ban"}, "the ban")
            assert alarms_so_far(agent) == []


def test_the_verdict_misses_a_primary_and_a_resource(alone):
    node, agent = alone
    node.run("cibadmin", "-C", "-o", "constraints", "-X",
             '<rsc_location id="never" rsc="pg-clone"><rule id="never-r" role="Promoted" '
             'score="-INFINITY"><expression id="never-e" attribute="#uname" operation="defined"/>'
             "</rule></rsc_location>")
    node.run("cibadmin", "-D", "-o", "resources", "-X", '<primitive id="web"/>')
    for kind, name in (("cluster-primary-missing", "pg"), ("cluster-resource-missing", "web")):
        assert wait_for_fault(agent, kind).resource.endswith(f"/status/resource[name='{name}']")
    node.run("cibadmin", "-D", "-o", "constraints", "-X", '<rsc_location id="never"/>')
    configure(agent, '<group><name>shop</name><member nc:operation="delete"><name>web</name>'
              "</member></group>")
    wait_until_well(agent)


def test_the_verdict_notices_each_daemon_that_hangs(alone):
    node, agent = alone
    for program in ("corosync", "pacemakerd", "pacemaker-based"):
        with hanging(node, program):
            wait_for_fault(agent, "cluster-unknown", "cluster-manager-down",
                           "cluster-manager-stuck")
        wait_until_well(agent)


def test_a_single_error_of_crm_mon_is_no_alarm(alone, tmp_path):
    node, agent = alone
    wait_until_well(agent)
    script, before = tmp_path / "crm_mon", len(agent.log())
    script.write_text("#!/bin/sh\numount --lazy /usr/sbin/crm_mon\nexit 105\n")
    script.chmod(0o755)
    node.run("mount", "--bind", str(script), "/usr/sbin/crm_mon")
    for value, state in (("on", "standby"), ("off", "online")):
        node.run("crm_standby", "-v", value)
        wait_for(lambda: look(agent, "node", "node-1", "state") == state, state)
    assert "backend-down" not in agent.log()[before:]


def test_the_verdict_needs_crm_mon(alone):
    """One that hangs is replaced by the next question."""
    node, agent = alone
    with hanging(node, "crm_mon"):
        node.run("crm_standby", "-v", "on")
        wait_for(lambda: look(agent, "node", "node-1", "state") == "standby", "the standby")
    with removed(node, "/usr/sbin/crm_mon"):
        node.signal(signal.SIGKILL, "crm_mon")
        assert "crm_mon" in wait_for_fault(agent, "cluster-unknown").text
    assert wait_until_well(agent) == {"cluster-standby", "cluster-stop"}


def test_the_verdict_needs_the_other_programs_of_pacemaker(alone):
    node, agent = alone
    with removed(node, "/usr/sbin/cibadmin"):
        node.run("crm_standby", "-v", "on")
        assert "cibadmin" in wait_for_fault(agent, "cluster-not-compared").text
    with removed(node, "/usr/sbin/pacemakerd"), removed(node, "/usr/sbin/corosync"):
        node.signal(signal.SIGKILL, "pacemaker")
        wait_for_fault(agent, "cluster-manager-down")
        node.signal(signal.SIGKILL, "corosync")
        wait_for_fault(agent, "cluster-not-running")


def test_the_verdict_misses_a_cluster_that_does_not_run(alone):
    """Also after a start of the agent, as on a node that was fenced."""
    node, agent = alone
    node.signal(signal.SIGKILL, "pacemakerd")
    wait_for_fault(agent, "cluster-manager-down", "cluster-manager-stuck")
    agent.stop()
    node.signal(signal.SIGKILL, "pacemaker")
    node.signal(signal.SIGKILL, "corosync")
    agent.start()
    fault = wait_for_fault(agent, "cluster-not-running")
    assert fault.nature == "unknown" and "systemctl start pacemaker" in fault.text
    node.start()
    wait_until_well(agent)


def test_the_verdict_follows_heartbeat(tmp_path, daemon_factory):
    cluster = HeartbeatCluster(tmp_path, start=False)
    with configured(cluster, daemon_factory, configuration()) as agents:
        node, here = cluster.nodes[0], agents[0]
        wait_until_well(here)
        with here.session() as session:
            holds_with_defaults(session, lambda: node.run(
                "cat", "/etc/ha.d/ha.cf", "/etc/ha.d/haresources"))
        order(here, "standby", node="node-1")
        assert wait_until_well(here) == {"cluster-standby"}
        order(here, "online", node="node-1")
        for agent in agents:
            assert wait_until_well(agent) == set()
            assert alarms_so_far(agent) == []
        with removed(node, os.readlink(f"/proc/{node.pids('noria-heartbeat')[0]}/exe")):
            node.signal(signal.SIGKILL, "noria-heartbeat")
            wait_for_fault(here, "cluster-unknown", "cluster-not-running")
        wait_until_well(here)
        with removed(node, "/usr/libexec/heartbeat/heartbeat"), hanging(node, "heartbeat"):
            wait_for_fault(here, "cluster-unknown")
            node.signal(signal.SIGKILL, "heartbeat")
            assert "systemctl start heartbeat" in wait_for_fault(here, "cluster-not-running").text
        node.start()
        wait_until_well(here)
