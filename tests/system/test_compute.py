"""The compute backend with a real Slurm: one controller and three nodes, as namespaces."""

import re
import signal
import subprocess

import pytest

from cli import NORIA, environment, noria
from compute import COMPUTE, Pool, node, rows
from daemon import AGENT, PERMIT_ADMIN, USER, make_user
from kit.slurm import alarms, order
from netconf import RpcError, stays, wait_for

pytestmark = pytest.mark.engine("Slurm")


@pytest.fixture(name="pool", scope="module")
def fixture_pool(tmp_path_factory):
    """A controller and three nodes; Slurm is configured by the first agent."""
    with Pool(tmp_path_factory.mktemp("pool")) as pool:
        yield pool


@pytest.fixture(name="agent")
def fixture_agent(pool, daemon_factory):
    """An agent on the controller's machine, with all nodes idle."""
    agent = daemon_factory(prefix=pool.head.prefix)
    with agent.session() as session:
        session.set(pool.configuration())
    if not pool.nodes[0].pids("slurmd"):
        pool.start_nodes()
    wait_for(lambda: all(row.get("state") == "idle" and not row["flag"]
                         for row in rows(agent, "node").values()), "the nodes to be idle")
    return agent


def test_a_pool_that_is_configured_runs_jobs(pool, agent):
    assert sorted(pool.head.run("srun", "-N", "3", "hostname").split()) == ["n1", "n2", "n3"]
    found = node(agent, "n2")
    assert found["address"] == "10.77.0.2" and found["cpus"] == "1" and found["serves"] == "true"
    partition = rows(agent, "partition")["all"]
    assert (partition["cpus"], partition["state"]) == ("3", "up")
    assert "# a laboratory\n" in pool.conf.read_text()


@pytest.mark.smoke
def test_a_node_is_drained_while_it_works_and_resumed(pool, agent):
    job = pool.job("-w", "n1")
    wait_for(lambda: pool.job_state(job) == "RUNNING n1", "the job to run")
    order(agent, "node", "n1", "drain", "<reason>disk is failing</reason>")
    wait_for(lambda: "drain" in node(agent, "n1")["flag"], "the node to be shown as drained")
    found = node(agent, "n1")
    assert found["reason"] == "disk is failing" and found["reason-user"] == "root"
    assert found["state"] == "allocated" and found["cpus-allocated"] == "1"
    assert re.search(r"n1 +allocated +drain +disk is failing", noria(agent, "status").out)
    assert pool.job_state(job) == "RUNNING n1"
    other = pool.job("-w", "n1", script="true")
    pool.head.run("scancel", job)
    wait_for(lambda: node(agent, "n1")["state"] == "idle", "the job to end")
    assert node(agent, "n1")["serves"] == "false"
    stays(lambda: pool.job_state(other).startswith("PENDING"), "the new job waits", 3)
    order(agent, "node", "n1", "resume")
    wait_for(lambda: not pool.job_state(other).startswith("PENDING"), "the new job to start")


def test_an_order_takes_a_range_of_nodes(pool, agent):
    def drained():
        return pool.head.run("sinfo", "-h", "-t", "drain", "-o", "%N").strip()

    assert noria(agent, *"call compute-pool status node n[1,3] drain reason x".split()).status == 0
    assert drained() == "n[1,3]"
    for name, message in (("n[3-1]", "lower number first"), (",", "no node"),
                          ("n[3-4],n1", "no node n4.* nodes before n4")):
        with pytest.raises(RpcError, match=message):
            order(agent, "node", name, "resume")
    assert drained() == "n1"
    order(agent, "node", "n[1-3]", "resume")
    assert not drained()


def test_a_range_does_not_pass_the_access_rule_of_a_node(pool, agent, tmp_path):
    def resume(name):
        done = subprocess.run(
            [*pool.head.prefix, NORIA, "-H", f"{USER}@127.0.0.1:{agent.ssh_port}", "call",
             "compute-pool", "status", "node", name, "resume"], check=False, capture_output=True,
            text=True, timeout=120, env=environment(NORIA_SSH=(
                f"ssh -F none -i {tmp_path}/key -oStrictHostKeyChecking=no -oBatchMode=yes "
                "-oUserKnownHostsFile=/dev/null")))
        return done.returncode, done.stderr

    with agent.session() as session:
        session.set(f'<netconf-server xmlns="{AGENT}">{make_user(tmp_path)}</netconf-server>'
                    + PERMIT_ADMIN.replace("<rule>", (
                        f"<rule><name>n2</name><path xmlns:c='{COMPUTE}'>/c:compute-pool/c:status/"
                        "c:node[c:name='n2']</path><action>deny</action></rule><rule>")))
    status, text = resume("n[1,3]")
    assert status == 0, text
    status, text = resume("n[1-3]")
    assert status and "n2" in text, text


def test_orders_on_partitions_and_jobs(pool, agent):
    order(agent, "partition", "all", "down")
    wait_for(lambda: rows(agent, "partition")["all"]["state"] == "down", "the partition to be down")
    job = pool.job()
    with agent.session() as session:
        shown = session.rpc(f'<show-jobs xmlns="{COMPUTE}"><state>pending</state></show-jobs>')
        assert f"<id>{job}</id>" in shown and ">false</more>" in shown
        session.rpc(f'<hold-job xmlns="{COMPUTE}"><job>{job}</job></hold-job>')
        order(agent, "partition", "all", "up")
        stays(lambda: pool.job_state(job).startswith("PENDING"), "the held job waits", 2)
        session.rpc(f'<release-job xmlns="{COMPUTE}"><job>{job}</job></release-job>')
        wait_for(lambda: pool.job_state(job).startswith("RUNNING"), "the job to run")
        session.rpc(f'<requeue-job xmlns="{COMPUTE}"><job>{job}</job></requeue-job>')
        wait_for(lambda: pool.job_state(job).startswith("PENDING"), "the job to wait again")
        session.rpc(f'<cancel-job xmlns="{COMPUTE}"><job>{job}</job></cancel-job>')
        wait_for(lambda: not pool.job_state(job).startswith("PENDING"), "the job to be gone")


def test_what_slurm_does_not_know_is_refused(agent):
    with pytest.raises(RpcError, match="no node n9|Invalid node name"):
        order(agent, "node", "n9", "drain", "<reason>x</reason>")
    with agent.session() as session, pytest.raises(RpcError, match="Invalid job id"):
        session.rpc(f'<cancel-job xmlns="{COMPUTE}"><job>99999</job></cancel-job>')
    with agent.session() as session, pytest.raises(RpcError, match="The pool has no node n4"):
        session.set(f'<compute-pool xmlns="{COMPUTE}"><partition><name>bad</name>'
                    "<nodes>n[1-7]</nodes></partition></compute-pool>")


def test_a_partition_that_is_added_takes_a_job(pool, agent):
    with agent.session() as session:
        session.set(f'<compute-pool xmlns="{COMPUTE}"><partition><name>fast</name>'
                    "<nodes>n[1-2]</nodes><max-time>10</max-time></partition></compute-pool>")
    assert pool.head.run("srun", "-p", "fast", "hostname").strip() in ("n1", "n2")
    wait_for(lambda: not pool.head.run("squeue", "-h", "-p", "fast"), "the job to be complete")
    with agent.session() as session:
        session.edit(f'<compute-pool xmlns="{COMPUTE}"><partition nc:operation="delete">'
                     "<name>fast</name></partition></compute-pool>")
        session.commit()
    wait_for(lambda: "fast" not in rows(agent, "partition"), "the partition to be gone")


def test_a_node_that_dies_is_an_alarm_and_its_job_goes_elsewhere(pool, agent):
    job = pool.job("--requeue", "-x", "n1")
    place = wait_for(lambda: pool.job_state(job).startswith("RUNNING") and
                     pool.job_state(job).split()[1], "the job to run")
    dead = next(machine for machine in pool.nodes if machine.name == place)
    dead.signal(signal.SIGKILL)
    wait_for(lambda: ("node-down", place) in alarms(agent), "the alarm")
    pool.hurry(job)
    wait_for(lambda: pool.job_state(job).startswith("RUNNING") and
             place not in pool.job_state(job), "the job to run elsewhere")
    pool.head.run("scancel", job)
    pool.start_node(dead)
    wait_for(lambda: not alarms(agent), "the alarm to be cleared")


def test_a_controller_that_hangs_leaves_the_state_unknown(pool, agent):
    pool.head.signal(signal.SIGSTOP, "slurmctld")
    try:
        wait_for(lambda: ("controller-missing", "") in alarms(agent), "the alarm", 120)
        assert not rows(agent, "node")
        assert "compute-pool (compute-controller-missing)" in noria(agent, "status").out
    finally:
        pool.head.signal(signal.SIGCONT, "slurmctld")
    wait_for(lambda: rows(agent, "node") and not alarms(agent), "the state to be known again")


def test_the_key_that_others_can_read_is_an_alarm(pool, agent):
    pool.key.chmod(0o444)
    wait_for(lambda: ("munge-key", "") in alarms(agent), "the alarm")
    pool.key.chmod(0o400)
    wait_for(lambda: not alarms(agent), "the alarm to be cleared")
