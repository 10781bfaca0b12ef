"""The advice of docs/compute.md on lines of slurm.conf that the operator writes."""

import shutil

import pytest

from compute import SETTINGS, Pool
from kit.slurm import commit
from netconf import stays, wait_for

pytestmark = pytest.mark.engine("Slurm")


def run_job(pool, *options):
    job = pool.job(*options)
    wait_for(lambda: pool.job_state(job) == "RUNNING n1", "the job to run")
    return job


def test_a_pool_shares_out_memory(tmp_path, daemon_factory):
    settings = SETTINGS.replace("CR_CPU", "CR_CPU_Memory") + "DefMemPerCPU=100\n"
    with Pool(tmp_path / "pool", nodes=1, settings=settings) as pool:
        agent = daemon_factory(prefix=pool.head.prefix, null="all")
        commit(agent, pool.configuration(nodes="<node><name>n1</name><address>10.77.0.1</address>"
                                               "<cpus>3</cpus><memory>1000</memory></node>"))
        pool.start_nodes()
        run_job(pool)  # without DefMemPerCPU, this job would take all memory
        first = run_job(pool, "--mem-per-cpu=700M")
        second = pool.job("--mem-per-cpu=700M")
        stays(lambda: pool.job_state(second) == "PENDING", "the second large job waits", 5)
        pool.head.run("scancel", first)
        wait_for(lambda: pool.job_state(second) == "RUNNING n1", "the second large job to run")
        agent.stop()


def test_a_node_with_a_copy_of_the_file_keeps_its_job_through_a_change(tmp_path, daemon_factory):
    settings = SETTINGS.replace("SlurmctldParameters=enable_configless\n", "")
    with Pool(tmp_path / "pool", nodes=1, settings=settings) as pool:
        agent = daemon_factory(prefix=pool.head.prefix, null="all")
        commit(agent, pool.configuration(cpus=2))
        copy = shutil.copytree(pool.conf.parent, tmp_path / "copy") / "slurm.conf"
        pool.nodes[0].begin("slurmd", "-D", "-f", str(copy))
        job = run_job(pool)
        commit(agent, pool.configuration(
            cpus=2, partitions="<partition><name>fast</name><nodes>n1</nodes></partition>"))
        shutil.copy(pool.conf, copy)
        pool.head.run("scontrol", "reconfigure")
        run_job(pool, "--partition=fast")
        assert pool.job_state(job) == "RUNNING n1"
        agent.stop()
