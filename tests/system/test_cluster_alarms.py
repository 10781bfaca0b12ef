"""Alarms of a real cluster: each comes, and clears when its cause has gone."""

import contextlib
import signal
import time

import pytest

from cluster import CLUSTER, look, order
from kit.clusters import alarms, configure, fixture_lone_cluster, resource  # noqa: F401 (a fixture)
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("pacemaker")


@pytest.fixture(name="agent")
def fixture_agent(cluster, daemon_factory):
    daemon = daemon_factory(prefix=cluster.nodes[0].prefix)
    wait_for(lambda: look(daemon, "resource", "theirs", "state") == "started", "the state")
    return daemon


WRONG = (
    "<inactive-alarm-delay>1</inactive-alarm-delay>"
    + resource("idle", "<option><name>is-managed</name><value>false</value></option>")
    + resource("stuck", "<parameter><name>state</name><value>/run/stuck</value></parameter>"
               "<operation><name>monitor</name><interval>1</interval><on-fail>block</on-fail>"
               "</operation>")
    + resource("lost") + "<location><name>nowhere</name><resource>lost</resource>"
    "<node>node-1</node><score>-INFINITY</score></location>")


def test_a_commit_that_the_cluster_does_not_take_clears_no_alarm(cluster, agent):
    node, alarm = cluster.nodes[0], ("fencing-unavailable", "")
    wait_for(lambda: alarm in alarms(agent), "the alarm")
    node.run("mount", "--bind", "/bin/false", "/usr/sbin/cibadmin")
    try:
        with pytest.raises(RpcError, match="Cannot change the cluster"):
            configure(agent, "<without-fencing>true</without-fencing>" + resource("new"))
    finally:
        node.run("umount", "/usr/sbin/cibadmin")
    assert alarm in alarms(agent)


def test_an_alarm_of_the_cluster_outlasts_the_agent_that_raised_it(agent):
    alarm = ("fencing-unavailable", "")
    wait_for(lambda: alarm in alarms(agent), "the alarm")
    agent.stop()
    agent.start()
    wait_for(lambda: look(agent, "resource", "theirs", "state") == "started", "the state")
    for _ in range(20):
        assert alarm in alarms(agent)
        time.sleep(0.2)


def test_what_is_wrong_in_the_cluster_is_an_alarm(cluster, agent):
    """No device for fencing, a node that corosync does not know, a key that all can read, and
    resources in trouble."""
    node = cluster.nodes[0]
    key = node.folder / "etc" / "authkey"
    key.write_bytes(bytes(128))
    key.chmod(0o644)
    configure(agent, WRONG)
    wait_for(lambda: look(agent, "resource", "stuck", "state") == "started", "the resource")
    node.run("rm", "/run/stuck")
    # A new node makes pacemaker 3 rewrite the resources' history, so let the failure arrive first.
    wait_for(lambda: 'blocked="true"' in node.run("crm_mon", "--output-as=xml"), "the failure")
    node.run("cibadmin", "-C", "-o", "nodes", "-X", '<node id="9" uname="node-9"/>')
    expected = {("fencing-unavailable", ""), ("nodes-differ", "node-9"),
                ("resource-unmanaged", "idle"), ("resource-stopped", "lost"),
                ("resource-blocked", "stuck"), ("key-exposed", "")}
    with contextlib.suppress(AssertionError):  # The next line names what is missing.
        wait_for(lambda: expected <= alarms(agent), "the alarms")
    assert expected <= alarms(agent), node.run("crm_mon", "--one-shot", "--inactive")
    order(agent, "maintenance", node="node-1", content="<wait>0</wait>")
    wait_for(lambda: ("node-inactive", "node-1") in alarms(agent), "the alarm of the node")
    order(agent, "online", node="node-1", content="<wait>0</wait>")
    key.chmod(0o600)
    node.run("cibadmin", "-D", "-o", "nodes", "-X", '<node id="9"/>')
    with agent.session() as session:
        session.edit(f'<cluster xmlns="{CLUSTER}" nc:operation="remove"/>')
        session.edit(f'<cluster xmlns="{CLUSTER}"><without-fencing>true</without-fencing>'
                     "</cluster>")
        session.commit()
    wait_for(lambda: not alarms(agent), "the alarms to clear")


def test_maintenance_of_a_cluster_with_dlm_has_a_warning(cluster, agent):
    """Only while dlm runs. Its own agent needs a kernel with dlm: another one is in its place."""
    agents = "/usr/lib/ocf/resource.d/pacemaker"
    cluster.nodes[0].run("mount", "--bind", f"{agents}/Dummy", f"{agents}/controld")
    configure(agent, "<resource><name>dlm</name><provider>pacemaker</provider><type>controld</type>"
              "</resource>")
    wait_for(lambda: look(agent, "resource", "dlm", "state") == "started", "the resource")
    assert "is fenced" in order(agent, "maintenance", node="node-1")["warning"]
    order(agent, "online", node="node-1")
    order(agent, "stop", resource="dlm")
    assert "warning" not in order(agent, "maintenance", node="node-1")
    order(agent, "online", node="node-1")


def test_a_cluster_without_its_manager_is_an_alarm(cluster, agent):
    """corosync goes on, so that only pacemaker's silence tells."""
    node = cluster.nodes[0]
    node.signal(signal.SIGKILL, "pacemaker")
    wait_for(lambda: look(agent, "manager") == "stopped", "the end of pacemaker to be seen")
    wait_for(lambda: ("manager-down", "") in alarms(agent), "the alarm of pacemaker")
    assert look(agent, "membership") == "running" and not look(agent, "resource")
    node.begin("pacemakerd")
    wait_for(lambda: look(agent, "resource", "theirs", "state") == "started", "the state")
    wait_for(lambda: ("manager-down", "") not in alarms(agent), "the alarm to clear")
