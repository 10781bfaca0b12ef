"""A compute pool for managers: NORIA-MIB, metrics, the status page and Munin."""

import re

import pytest

from compute import Pool, node
from kit.hosts import entered
from kit.metrics import scrape, settings
from kit.snmp import NORIA, walk
from munin import Node
from netconf import wait_for
from status_page import TOKEN, Words, page

pytestmark = pytest.mark.engine("Slurm")

NODE, PARTITION = f"{NORIA}.11.2.1", f"{NORIA}.11.3.1"
TRUE, FALSE = "1", "2"
METRICS_PORT = 9110


def column(agent, table, number):
    return list(walk(agent.snmp_port, f"{table}.{number}").values())


@pytest.fixture(name="pool")
def fixture_pool(tmp_path):
    """Two nodes."""
    with Pool(tmp_path / "pool", nodes=2) as pool:
        yield pool


def test_managers_see_nodes_partitions_and_jobs(pool, daemon_factory, tmp_path):
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    with agent.session() as session:
        session.set(pool.configuration(cpus=4))
    pool.start_nodes()
    pool.head.run("scontrol", "update", "nodename=n2", "state=drain", "reason=new disk")
    job = pool.job("-c", "3")
    wait_for(lambda: pool.job_state(job) == "RUNNING n1", "the job to run")
    wait_for(lambda: node(agent, "n1")["cpus-allocated"] == "3", "the agent to see it")
    with agent.session() as session:
        session.set(settings(METRICS_PORT))
    with entered(pool.head):
        assert column(agent, NODE, 2) == ["n1", "n2"]
        assert column(agent, NODE, 3) == ["mixed", "idle"]
        assert column(agent, NODE, 4) == ["new disk"]
        assert column(agent, NODE, 9) == [TRUE, FALSE]
        assert [column(agent, PARTITION, number) for number in (5, 6, 7, 8)] == [
            ["8"], ["3"], ["1"], ["4"]]
        shown = scrape(METRICS_PORT)
        assert shown["noria_compute_pool_nodes_drained"] == 1
        assert shown['noria_compute_partition_cpus_idle{partition="all"}'] == 1
        graphs = Node(tmp_path / "munin", agent.snmp_port).configure(0).fields("compute")
        assert graphs["noria_compute_nodes"] == {
            "serving.value": "1", "held.value": "1", "down.value": "0"}
        assert graphs["noria_compute_cpus"] == {
            "allocated.value": "3", "idle.value": "1", "other.value": "4"}
        with agent.session() as session:
            session.set(settings(METRICS_PORT, f"<token>{TOKEN}</token>"))
        section = Words(page(METRICS_PORT)).text.partition("Compute pool")[2]
        assert "nodes: 2; idle CPUs: 1 of 8" in section and "n1" not in section
        assert re.search(r"n2.*new disk.*takes no jobs", section)
