"""The backups of a cluster's nodes build the whole cluster on new machines."""

import concurrent.futures
import contextlib
import shutil

import pytest

from cli import noria
from cluster import Cluster, look
from group_engines import MachineMember, group_on
from group_sync import in_sync
from kit.clusters import drift, nodes
from netconf import stays, wait_for

pytestmark = pytest.mark.engine("pacemaker")

PAIR = "<without-fencing>true</without-fencing><quorum><two-node>true</two-node></quorum>"
WHOLE = nodes(2, f"{PAIR}<option><name>stonith-enabled</name><value>false</value></option>"
                 "<resource><name>web</name><provider>pacemaker</provider><type>Dummy</type>"
                 "</resource>")


def test_restores_build_a_cluster_and_leave_one_with_resources_alone(tmp_path, daemon_factory):
    """With --force there is no commit, as in a device group. Both agents restart as they wait."""
    def restore(agent, node, *options):
        done = noria(agent, "restore", "--yes", *options, str(tmp_path / f"{node.name}.backup"))
        assert done.status == 0, done
    with Cluster(tmp_path, 2, start=False) as cluster:
        agents = []
        for node in cluster.nodes:
            agent = daemon_factory(prefix=node.prefix, start=False)
            agent.config.write_text(agent.default_configuration() + WHOLE)
            assert not noria(agent.start(), "backup", str(tmp_path / f"{node.name}.backup")).status
            agent.stop()
            shutil.rmtree(agent.state)
            agent.config.write_text(agent.default_configuration())
            agents.append(agent.start())
        first, second = cluster.nodes
        assert not first.pids("corosync")
        restore(agents[0], first)
        wait_for(lambda: first.pids("pacemakerd"), "the first node to start")
        agents[0].stop()
        agents[0].start()
        restore(agents[1], second, "--force")
        wait_for(lambda: second.pids("pacemakerd"), "the second node to start")
        agents[1].kill()
        agents[1].start()
        for agent in agents:
            wait_for(lambda one=agent: look(one, "resource", "web", "state") == "started",
                     "the resource", 150)
        first.run("cibadmin", "-M", "-X", '<primitive id="web" provider="heartbeat"/>')
        restore(agents[0], first)
        wait_for(lambda: "(provider)" in (drift(agents[0]) or ""), "the difference")
        stays(lambda: 'provider="heartbeat"' in first.run("cibadmin", "--query", "-o", "resources"),
              "the newer configuration", 2)
        for agent in agents:
            agent.stop()


def test_restores_build_the_cluster_of_a_device_group(tmp_path):
    addresses = ["10.98.0.1", "10.98.0.2"]
    with (Cluster(tmp_path / "old", 2, start=False) as cluster,
          group_on(tmp_path / "old", cluster.nodes, addresses) as members):
        with members[0].session(timeout=150) as session:
            session.set(WHOLE)
        for member in members:
            member.do("backup", str(tmp_path / member.name))
    with Cluster(tmp_path / "new", 2, start=False) as cluster, contextlib.ExitStack() as ends:
        for node, address in zip(cluster.nodes, addresses):
            member = MachineMember(tmp_path / f"agent-{node.name}", node, address)
            ends.callback(member.stop)
            member.start().do("restore", "--yes", str(tmp_path / node.name))
        wait_for(lambda: look(member, "resource", "web", "state") == "started", "the resource", 150)
        wait_for(lambda: not drift(member), "the end of the drift")


def test_a_first_commit_ends_with_an_agent_and_can_be_repeated(tmp_path):
    """The dead agent leaves its node running, without a quorum."""
    def commit(member):
        with member.session(timeout=200) as session:
            session.set(WHOLE)
    with (Cluster(tmp_path, 2, start=False) as cluster,
          group_on(tmp_path, cluster.nodes, ["10.98.0.1", "10.98.0.2"]) as (first, last),
          concurrent.futures.ThreadPoolExecutor() as pool):
        attempt = pool.submit(commit, first)
        wait_for(lambda: last.node.pids("pacemakerd"), "the last node to start")
        first.kill()
        assert attempt.exception()
        wait_for(lambda: "has ended or dropped out" in last.log(), "the end of the commit", 120)
        wait_for(lambda: look(last, "engine") == "none", "the last node to stop")
        first.start()
        in_sync(first, last)
        wait_for(lambda: "builds the cluster" in " ".join(noria(first).out.split()), "the advice")
        commit(last)
        wait_for(lambda: look(first, "resource", "web", "state") == "started", "the resource", 150)
        assert "builds the cluster" not in " ".join(noria(first).out.split())
        wait_for(lambda: not drift(first) and "rollback-failed" not in first.alarms(), "no alarm")
        assert "cluster-quorum-lost" not in last.log()


def test_a_member_that_catches_up_gives_a_new_cluster_its_resources(tmp_path):
    """The last member of a first commit empties the CIB again if it misses the decision."""
    with (Cluster(tmp_path, 2, start=False) as cluster,
          group_on(tmp_path, cluster.nodes, ["10.98.0.1", "10.98.0.2"]) as (first, last)):
        last.stop()
        first.wait_for_present()
        with first.session(timeout=150) as session:
            session.set(nodes(2, PAIR))
            session.set(WHOLE)
        for element in ("primitive", "nvpair[@name='noria-configuration']"):
            first.node.run("cibadmin", "--delete", "--xpath", f"//{element}")
        wait_for(lambda: "web (missing)" in (drift(first) or ""), "the loss of the resource")
        last.start()
        wait_for(lambda: look(first, "resource", "web", "state") == "started", "the resource", 150)
        wait_for(lambda: not drift(first), "the end of the drift")
