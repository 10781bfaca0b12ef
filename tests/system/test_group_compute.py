"""A real Slurm pool whose two controllers are members of a device group; a third member is none."""

import shutil
import signal

import pytest

from compute import SETTINGS, Pool, action, rows
from group_engines import group_on
from group_sync import call, edit
from netconf import stays, wait_for

pytestmark = pytest.mark.engine("Slurm")


@pytest.mark.parametrize("shared", [False, True], ids=["own files", "one file"])
def test_one_commit_of_a_group_configures_both_controllers(tmp_path, shared):
    with Pool(tmp_path / "pool", nodes=1, heads=2) as pool:
        if shared:
            pool.conf.symlink_to(pool.conf.rename(tmp_path / "slurm.conf"))
        own = shutil.copytree(pool.conf.parent, tmp_path / "etc", symlinks=True)
        pool.heads[1].run("mount", "--bind", str(own), "/etc/slurm")
        machines = [*pool.heads, *pool.nodes]
        with group_on(tmp_path, machines, [one.address for one in machines]) as members:
            first, second, third = members
            assert "<ok/>" in edit(first, pool.configuration())
            wait_for(lambda: [row["answers"] for row in rows(second, "controller").values()]
                     == ["true", "true"], "both controllers to answer", pause=0.3)
            wait_for(lambda: rows(first, "partition"), "the partition", pause=0.3)
            assert "rpc-error" not in call(first, action("partition", "all", "drain"))
            for origin in members:
                origin.commit(f"set compute-pool partition by-{origin.name} nodes n1")
                assert f"by-{origin.name}" in pool.head.run("scontrol", "show", "partition")
                assert "State=DRAIN" in pool.head.run("scontrol", "show", "partition", "all")
            second.commit("set compute-pool node n2 address 10.77.0.2")
            assert "NodeName=n2" in pool.head.run("scontrol", "show", "node")
            assert (own / "slurm.conf").read_text() == pool.conf.read_text()
            assert not third.node.pids("slurmctld") and not rows(third, "partition")


def test_a_member_of_a_group_in_maintenance_gets_no_job(tmp_path):
    with Pool(tmp_path / "pool", nodes=1) as pool:
        machines = [pool.head, *pool.nodes]
        with group_on(tmp_path, machines, [one.address for one in machines]) as (head, worker):
            assert "<ok/>" in edit(head, pool.configuration())
            pool.start_nodes()
            job = pool.job()
            wait_for(lambda: pool.job_state(job) == "RUNNING n1", "the job")
            waited = worker.noria("group", "maintenance", "--timeout", "3")
            assert waited.status == 1 and f"job {job} of Slurm" in waited.out + waited.err
            wait_for(lambda: "drain" in rows(head, "node")["n1"]["flag"], "the drain")
            pool.head.run("scancel", job)
            worker.do("group", "maintenance")
            assert "take-back n1" in call(head, action("node", "n1", "resume"))
            job = pool.job()
            head.commit("set compute-pool partition more nodes n1")
            for member in (worker, head):
                member.stop()
            for member in (head, worker):
                member.start()
                stays(lambda: pool.job_state(job) == "PENDING", "the job waits", 4)
            worker.do("group", "take-back")
            wait_for(lambda: pool.job_state(job) == "RUNNING n1", "the job to run")


@pytest.mark.parametrize("returns", [2, 1], ids=["returns always", "returns after silence"])
def test_a_node_that_is_down_gets_no_job_when_it_returns_in_a_maintenance(tmp_path, returns):
    settings = SETTINGS.replace("ReturnToService=2", f"ReturnToService={returns}")
    with Pool(tmp_path / "pool", nodes=1, settings=settings) as pool:
        machines = [pool.head, *pool.nodes]
        with group_on(tmp_path, machines, [one.address for one in machines]) as (head, worker):
            assert "<ok/>" in edit(head, pool.configuration())
            pool.start_nodes()
            worker.node.signal(signal.SIGKILL, "slurmd")
            # Slurm does the same after SlurmdTimeout.
            pool.head.run("scontrol", "update", "nodename=n1", "state=down",
                          "reason=Not responding")
            job = pool.job()
            worker.do("group", "maintenance")
            assert "DOWN+DRAIN" in pool.head.run("scontrol", "show", "node", "n1")
            pool.start_node(worker.node)
            stays(lambda: pool.job_state(job) == "PENDING", "the job waits", 5)
            head.do("drain", "--host", worker.node.address)
            worker.do("group", "take-back")
            wait_for(lambda: rows(head, "node")["n1"]["reason"].startswith("noria: host: "),
                     "the host's drain to take over")
            assert "n1 is resumed" not in head.log() and pool.job_state(job) == "PENDING"
            head.do("resume", "--host", worker.node.address)
            wait_for(lambda: pool.job_state(job) == "RUNNING n1", "the job to run")


HIDE_TOOLS = ("mkdir /run/upper /run/work && mount -t overlay bin /usr/bin "
              "-o lowerdir=/usr/bin,upperdir=/run/upper,workdir=/run/work && rm /usr/bin/scontrol")


def await_remaining(member, text):
    def is_named():
        waited = member.noria("group", "maintenance", "--timeout", "1")
        assert waited.status == 1, waited.out
        return text in waited.out + waited.err
    wait_for(is_named, f"the maintenance to wait for {text}")


def test_the_controller_says_when_a_member_is_drained(tmp_path):
    """Slurm knows the member n1 only by its address. The head is no compute node."""
    with Pool(tmp_path / "pool", nodes=1) as pool:
        machines = [pool.head, *pool.nodes]
        with group_on(tmp_path, machines, [one.address for one in machines]) as (head, worker):
            assert "<ok/>" in edit(head, pool.configuration(
                nodes="<node><name>gpu</name><address>10.77.0.1</address></node>"))
            worker.node.begin("slurmd", "-D", "-N", "gpu", "--conf-server", pool.head.address)
            wait_for(pool.idle, "the node to be idle")
            # This job has no process on its node, like a job between two steps.
            pool.head.run("salloc", "--no-shell")
            job = pool.head.run("squeue", "-h", "-o", "%A").strip()
            await_remaining(worker, f"job {job} of Slurm")
            pool.head.run("scontrol", "suspend", job)
            wait_for(lambda: pool.head.run("sinfo", "-h", "-o", "%T").strip() == "drained",
                     "Slurm to overlook the suspended job")
            worker.stop()
            worker.start()
            await_remaining(worker, f"job {job} of Slurm")
            # systemd removes the fetched slurm.conf of a stopped slurmd.
            worker.node.run("mv", "/run/slurm", "/run/slurm.away")
            worker.do("group", "take-back")
            await_remaining(worker, f"job {job} of Slurm")
            worker.node.run("mv", "/run/slurm.away", "/run/slurm")
            pool.head.run("scancel", job)
            worker.do("group", "maintenance")
            worker.do("group", "take-back")
            wait_for(pool.idle, "the node to be resumed")

            worker.node.run("sh", "-c", HIDE_TOOLS)
            wait_for(lambda: "install slurm-client" in worker.noria(COLUMNS="400").out,
                     "the warning", pause=0.5)
            worker.node.run("umount", "-l", "/usr/bin")

            pool.head.signal(signal.SIGTERM, "slurmctld")
            wait_for(lambda: "No controller of the pool answers" in worker.noria().out,
                     "the worker to miss the controller", pause=0.5)
            assert worker.noria().status == 2
            head.do("group", "maintenance")
            head.do("group", "take-back")
            await_remaining(worker, "whose controller does not answer")
            worker.do("group", "maintenance", "--force")
            head.stop()
            pool.head.run("slurmctld")
            await_remaining(worker, "not drained yet")
            head.start()
            worker.do("group", "maintenance")
