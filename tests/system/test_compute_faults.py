"""A compute pool when commits fail, programs hang, and the controller or the agent restarts."""

import contextlib
import fcntl
import os
import pathlib
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from cli import Terminal, noria
from compute import COMPUTE, SETTINGS, Pool, action, node, rows
from faults import steps_traced
from kit.slurm import alarms, commit
from kit.steering import hosts
from netconf import RpcError, item, items, stays, wait_for

pytestmark = pytest.mark.engine("Slurm")


@pytest.fixture(name="pool")
def fixture_pool(tmp_path):
    """A controller, and a node that may be silent for long."""
    settings = SETTINGS.replace("SlurmdTimeout=10", "SlurmdTimeout=600")
    with Pool(tmp_path / "pool", nodes=1, settings=settings) as pool:
        yield pool


@pytest.fixture(name="agent")
def fixture_agent(pool, daemon_factory):
    return daemon_factory(prefix=pool.head.prefix, null="all")


def partition(name):
    return (f'<compute-pool xmlns="{COMPUTE}"><partition><name>{name}</name><nodes>ALL</nodes>'
            "</partition></compute-pool>")


def test_the_drain_of_a_host_without_real_servers_waits_for_its_job(pool, agent):
    commit(agent, pool.configuration())
    pool.start_nodes()
    job = pool.job()
    wait_for(lambda: node(agent, "n1").get("cpus-allocated") == "1", "the job")
    waiting = Terminal(agent, "drain", "--host", pool.nodes[0].address, "--wait")
    waiting.wait_for("Waiting for the host's jobs")
    pool.head.signal(signal.SIGTERM, "slurmctld")
    wait_for(lambda: not rows(agent, "node"), "the state to be unknown")
    with agent.session() as session:
        assert hosts(session)[pool.nodes[0].address]["drained"] == "false"
    pool.head.run("slurmctld")
    pool.head.run("scancel", job)
    done = waiting.end()
    assert done.status == 0 and "Drained" in done.out
    assert pool.head.run("sinfo", "-h", "-o", "%T").startswith("drained")


def test_the_drain_of_a_host_waits_for_a_suspended_job(pool, agent):
    commit(agent, pool.configuration())
    pool.start_nodes()
    address = pool.nodes[0].address
    for _ in range(2):  # the first drain's result must not count for the second
        job = pool.job()
        wait_for(lambda job=job: pool.job_state(job) == "RUNNING n1", "the job")
        pool.head.run("scontrol", "suspend", job)
        waiting = Terminal(agent, "drain", "--host", address, "--wait")
        wait_for(lambda: "drain" in node(agent, "n1")["flag"], "the drain")
        with agent.session() as session:
            stays(lambda: hosts(session)[address]["drained"] == "false", "the job counts", 3)
        pool.head.run("scancel", job)
        done = waiting.end()
        assert done.status == 0 and "Drained" in done.out
        assert noria(agent, "resume", "--host", address).status == 0


def test_the_drain_of_a_host_leaves_a_node_down_as_it_was(pool, agent):
    pool.conf.write_text(pool.conf.read_text().replace("ReturnToService=2", "ReturnToService=1"))
    commit(agent, pool.configuration())
    pool.start_nodes()
    pool.head.run("scontrol", "update", "nodename=n1", "state=down", "reason=bad memory")
    wait_for(lambda: node(agent, "n1").get("state") == "down", "the node to be down")
    assert noria(agent, "drain", "--host", pool.nodes[0].address, "--wait").status == 0
    assert "drain" in node(agent, "n1")["flag"] and "bad memory" in node(agent, "n1")["reason"]
    noria(agent, "resume", "--host", pool.nodes[0].address)
    wait_for(lambda: "drain" not in node(agent, "n1")["flag"], "the end of the drain")
    assert [node(agent, "n1")[leaf] for leaf in ("state", "reason")] == ["down", "bad memory"]


def test_alarms_go_with_their_pool(pool, agent):
    commit(agent, pool.configuration())
    pool.head.signal(signal.SIGKILL, "slurmctld")
    agent.stop()
    agent.start()
    wait_for(lambda: ("controller-missing", "") in alarms(agent), "the alarm")
    with agent.session() as session:
        session.edit(f'<compute-pool xmlns="{COMPUTE}" nc:operation="delete"/>')
        session.commit()
    assert not alarms(agent)


def test_an_alarm_of_a_silent_node_lasts_as_long_as_its_cause(pool, agent):
    commit(agent, pool.configuration())
    pool.start_nodes()
    pool.nodes[0].signal(signal.SIGKILL)
    pool.head.run("scontrol", "reconfigure")  # which has it ask all nodes at once
    wait_for(lambda: ("node-silent", "n1") in alarms(agent), "the alarm", 120)
    agent.stop()
    agent.start()
    wait_for(lambda: "not-responding" in node(agent, "n1")["flag"], "the state to be known")
    pool.head.signal(signal.SIGTERM, "slurmctld")
    wait_for(lambda: not rows(agent, "node"), "the state to be unknown")
    pool.head.run("slurmctld")
    wait_for(lambda: "not-responding" in node(agent, "n1")["flag"], "the state to be known again")
    stays(lambda: ("node-silent", "n1") in alarms(agent), "the alarm lasts", 2)
    assert "cleared" not in agent.log()


def test_a_node_that_comes_back_with_less_memory_is_an_alarm(pool, agent):
    text = pool.conf.read_text().replace("SlurmdParameters=config_overrides\n", "")
    pool.conf.write_text(text)
    unfit = "<node><name>n1</name><address>10.77.0.1</address><memory>{}</memory></node>"
    commit(agent, pool.configuration(nodes=unfit.format(99000000)))
    pool.start_node(pool.nodes[0])
    wait_for(lambda: ("node-down", "n1") in alarms(agent), "the alarm")
    assert "Low RealMemory" in agent.log()


def test_rows_keep_their_numbers_when_the_controller_was_away(pool, agent):
    commit(agent, pool.configuration(partitions="<partition><name>z</name></partition>"))
    wait_for(lambda: "z" in rows(agent, "partition"), "the partitions")
    with agent.session() as session:
        session.edit(f'<compute-pool xmlns="{COMPUTE}"><partition nc:operation="delete">'
                     "<name>all</name></partition></compute-pool>")
        session.commit()
    wait_for(lambda: set(rows(agent, "partition")) == {"z"}, "the partition to be gone")
    before = rows(agent, "partition")["z"]["number"]
    pool.head.signal(signal.SIGKILL, "slurmctld")
    wait_for(lambda: not rows(agent, "partition"), "the state to be unknown")
    pool.head.run("slurmctld")
    wait_for(lambda: rows(agent, "partition"), "the state to be known")
    assert rows(agent, "partition")["z"]["number"] == before


def test_two_commits_at_once_are_both_taken(pool, agent, tmp_path):
    """The first one is stored while the second one is tried."""
    commit(agent, pool.configuration())
    real, slow, tool = tmp_path / "real", tmp_path / "slow", "/usr/bin/scontrol"
    real.write_bytes(pathlib.Path(tool).read_bytes())
    slow.write_text(f'#!/bin/sh\n[ "$1" != show ] || sleep 2\nexec {real} "$@"\n')
    for program in (real, slow):
        program.chmod(0o755)
    pool.head.run("mount", "--bind", str(slow), tool)
    faults = []

    def add(name):
        try:
            with agent.session() as session:
                session.edit(partition(name), target="running")
        except RpcError as error:
            faults.append(error)
    with steps_traced(agent, ("delay_exit=1000000", "fdatasync", "1+")):
        threads = [threading.Thread(target=add, args=(name,)) for name in ("a", "b")]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
    assert not faults
    wait_for(lambda: set(rows(agent, "partition")) == {"all", "a", "b"}, "both partitions")


@pytest.mark.parametrize("stopped", [False, True], ids=["controller runs", "controller stopped"])
def test_orders_for_a_partition_survive_a_kill_inside_a_commit(pool, agent, tmp_path, stopped):
    commit(agent, pool.configuration())
    before = pool.conf.read_text()
    pool.head.run("scontrol", "update", "partitionname=all", "state=down", "allowgroups=root")
    real, slow, tool = tmp_path / "real", tmp_path / "slow", "/usr/bin/scontrol"
    reached = tmp_path / "reached"
    real.write_bytes(pathlib.Path(tool).read_bytes())
    slow.write_text(f'#!/bin/sh\nif [ "$1" = reconfigure ] && mkdir {reached} 2>/dev/null; then\n'
                    f'exec sleep 25; fi\nexec {real} "$@"\n')
    for program in (real, slow):
        program.chmod(0o755)
    pool.head.run("mount", "--bind", str(slow), tool)
    with ThreadPoolExecutor() as threads:
        threads.submit(commit, agent, partition("late"))
        wait_for(reached.exists, "the reload")
        agent.kill()
    if stopped:
        pool.head.signal(signal.SIGTERM, "slurmctld")
        wait_for(lambda: not pool.head.pids("slurmctld"), "the controller to end")
    agent.start()
    wait_for(lambda: "is written anew" in agent.log(), "the agent to put the file back")
    assert pool.conf.read_text() == before
    shown = pool.head.run("scontrol", "show", "partition", "all")
    assert "State=DOWN" in shown and "AllowGroups=root" in shown


def test_an_order_outlives_its_pool(pool, agent, tmp_path):
    """A reboot takes two commands, and the pool is deleted between them."""
    pool.conf.write_text(pool.conf.read_text() + "RebootProgram=/bin/true\n")
    real, slow, tool = tmp_path / "real", tmp_path / "slow", "/usr/bin/scontrol"
    real.write_bytes(pathlib.Path(tool).read_bytes())
    slow.write_text("#!/bin/sh\nwhile IFS= read -r line; do\n"
                    'case $line in reboot*) sleep 4 ;; esac; echo "$line"\n'
                    f'done | {real} "$@"\n')
    for program in (real, slow):
        program.chmod(0o755)
    pool.head.run("mount", "--bind", str(slow), tool)
    commit(agent, pool.configuration())
    pool.start_nodes()
    wait_for(lambda: node(agent, "n1").get("serves") == "true", "the node")

    def reboot():
        with contextlib.suppress(RpcError), agent.session() as session:
            session.rpc(action("node", "n1", "reboot", "<reason>new kernel</reason>"))
    thread = threading.Thread(target=reboot)
    thread.start()
    with agent.session() as session:
        session.edit(f'<compute-pool xmlns="{COMPUTE}" nc:operation="delete"/>')
        stays(thread.is_alive, "the first command is under way", 1)
        session.commit()
    thread.join()
    assert agent.answers()


def test_an_agent_ends_while_jobs_are_being_read(pool, agent, tmp_path):
    slow, called = tmp_path / "squeue", tmp_path / "called"
    slow.write_text(f"#!/bin/sh\ntouch {called}\nexec sleep 25\n")
    slow.chmod(0o755)
    pool.head.run("mount", "--bind", str(slow), "/usr/bin/squeue")
    commit(agent, pool.configuration())

    def show():
        with contextlib.suppress(RpcError, EOFError, OSError), agent.session() as session:
            session.rpc(f'<show-jobs xmlns="{COMPUTE}"/>')
    thread = threading.Thread(target=show)
    thread.start()
    wait_for(called.exists, "squeue")
    begun = time.monotonic()
    agent.stop()
    assert time.monotonic() - begun < 10
    thread.join()


def test_a_first_commit_that_is_reverted_leaves_no_controller(pool, agent):
    before = pool.conf.read_text()
    with pytest.raises(RpcError) as failed:
        commit(agent, pool.configuration() + items(item("bad", "<apply>fail</apply>")))
    assert failed.value.tag == "operation-failed"
    assert pool.conf.read_text() == before and not pool.head.pids("slurmctld")


def test_a_revert_that_fails_is_tried_again(pool, agent):
    commit(agent, pool.configuration())
    before, obstacle = pool.conf.read_text(), pool.conf.with_name(".noria-new")

    def obstruct():
        wait_for(lambda: "PartitionName=late" in pool.conf.read_text(), "the change")
        obstacle.mkdir()
    thread = threading.Thread(target=obstruct)
    thread.start()
    with pytest.raises(RpcError) as failed:
        commit(agent, partition("late")
               + items(item("bad", "<apply>fail</apply><delay>3000</delay>")))
    thread.join()
    assert failed.value.tag == "rollback-failed" and "late" in pool.conf.read_text()
    obstacle.rmdir()
    wait_for(lambda: pool.conf.read_text() == before, "the file as it was", 90)


def test_a_controller_that_does_not_end_is_ended(pool, agent):
    """It writes its state to a disk that does not answer."""
    commit(agent, pool.configuration())
    hanging = pool.folder / "state" / "node_state.new"
    full = hanging.with_name("full")
    os.mkfifo(full)
    before = pool.head.pids("slurmctld")

    def is_writing():
        with contextlib.suppress(FileNotFoundError):
            return any(file.readlink() == hanging for pid in before
                       for file in pathlib.Path(f"/proc/{pid}/fd").iterdir())
        return False

    def mend_disk():
        """For the next controller, which saves its state at once in Slurm 24.11."""
        wait_for(is_writing, "the controller to hang")
        hanging.unlink()

    with open(full, "r+b", buffering=0) as pipe, ThreadPoolExecutor() as threads:
        pipe.write(bytes(fcntl.fcntl(pipe, fcntl.F_GETPIPE_SZ)))
        full.rename(hanging)
        mending = threads.submit(mend_disk)
        commit(agent, pool.configuration(nodes="<node><name>m1</name></node>"))
        mending.result()
    assert not set(before) & set(pool.head.pids("slurmctld"))


def test_a_file_that_was_wrong_at_the_start_is_tried_again(pool, agent):
    commit(agent, pool.configuration())
    agent.stop()
    right = pool.conf.read_text()
    pool.conf.write_text(right + "NodeName=foreign\n")
    agent.start()

    def is_up():
        with agent.session() as session:
            return session.get("agent/backend[name='compute']/oper-status") == ["up"]
    assert not is_up()
    pool.conf.write_text(right)
    wait_for(is_up, "the backend to be up", 90)


@pytest.mark.kernel
def test_changes_are_seen_when_the_clock_was_set_back(move_clock, pool, agent):
    commit(agent, pool.configuration())
    wait_for(lambda: rows(agent, "node"), "the node")
    move_clock(-3600)
    pool.head.run("scontrol", "update", "nodename=n1", "state=drain", "reason=new disk")
    wait_for(lambda: "drain" in node(agent, "n1")["flag"], "the change", 60)
