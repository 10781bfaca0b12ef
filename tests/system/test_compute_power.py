"""Nodes that are rebooted by an order, and switched off and on by Slurm."""

import pytest

from compute import SETTINGS, Pool, node, rows
from kit.slurm import alarms, order
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("Slurm")

# A node is rebooted, or goes off and on, as its slurmd does. On a busy machine slurmd may give up.
OFF = "kill -9 $(cat /run/slurmd.pid)"
# Slurm compares whole seconds, and may put a boot one second too early: then it waits for another.
ON = "sleep 1.1; until slurmd -b --conf-server 10.77.0.201:6817; do sleep 0.2; done"
REBOOT = f"#!/bin/sh\n{OFF}\n{ON}\n"
SWITCH = """#!/bin/sh
for node in $(scontrol show hostnames "$1"); do
    case $node in {machines} esac
    nsenter -t $machine -n -m -u -- sh -c '{command}'
done
"""


def write_program(path, text):
    path.write_text(text)
    path.chmod(0o755)
    return path


@pytest.fixture(name="pool", scope="module")
def fixture_pool(tmp_path_factory):
    """Two nodes that can be rebooted."""
    folder = tmp_path_factory.mktemp("pool")
    reboot = write_program(folder / "reboot", REBOOT)
    settings = SETTINGS.replace("enable_configless", "enable_configless,power_save_interval=1") \
        .replace("ReturnToService=2", "ReturnToService=1")
    with Pool(folder / "pool", nodes=2, settings=settings + f"RebootProgram={reboot}\n") as pool:
        yield pool


@pytest.fixture(name="agent")
def fixture_agent(pool, daemon_factory):
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    with agent.session() as session:
        session.set(pool.configuration())
    if not pool.nodes[0].pids("slurmd"):
        pool.start_nodes()
    wait_for(lambda: serving(agent) == ["true", "true"], "the nodes to serve")
    return agent


def serving(agent):
    return [row.get("serves") for row in rows(agent, "node").values()]


def test_a_node_is_rebooted_when_its_job_has_ended(pool, agent):
    job = pool.job("-w", "n1")
    wait_for(lambda: pool.job_state(job) == "RUNNING n1", "the job to run")
    before = pool.nodes[0].pids("slurmd")
    order(agent, "node", "n1", "reboot", "<reason>new kernel</reason>")
    wait_for(lambda: "reboot-requested" in node(agent, "n1")["flag"], "the order to be shown")
    assert node(agent, "n1")["reason"] == "new kernel"
    assert pool.job_state(job) == "RUNNING n1" and before[0] in pool.nodes[0].pids("slurmd")
    pool.head.run("scancel", job)
    wait_for(lambda: before[0] not in pool.nodes[0].pids("slurmd"), "the reboot")
    wait_for(lambda: serving(agent) == ["true", "true"], "the node to be back")
    assert not alarms(agent)
    # The Slurm of Debian 13 keeps it.
    assert node(agent, "n1").get("reason") in (None, "new kernel : reboot issued")


def test_a_reboot_that_nobody_has_ordered_is_an_alarm(pool, agent):
    pool.nodes[0].run(str(pool.folder.parent / "reboot"))
    wait_for(lambda: ("node-rebooted", "n1") in alarms(agent), "the alarm")
    assert ("node-down", "n1") not in alarms(agent)
    order(agent, "node", "n1", "resume")
    wait_for(lambda: not alarms(agent), "the alarm to be cleared")


def test_idle_nodes_go_off_and_come_back_for_jobs(pool, agent, tmp_path):
    with pytest.raises(RpcError, match="It takes .*power-saving"):
        order(agent, "node", "n1", "power-down")
    machines = " ".join(f"{machine.name}) machine={machine.holder.pid};;"
                        for machine in pool.nodes)
    suspend, resume = (
        write_program(tmp_path / name, SWITCH.format(machines=machines, command=command))
        for name, command in (("suspend", OFF), ("resume", ON)))
    with agent.session() as session:
        session.set(pool.configuration(
            "<power-saving><suspend-after>1</suspend-after><suspend-timeout>1</suspend-timeout>"
            f"<suspend-program>{suspend}</suspend-program><always-on>n2</always-on>"
            f"<resume-program>{resume}</resume-program></power-saving>"))
    wait_for(lambda: "powered-down" in node(agent, "n1")["flag"], "the idle node to go off")
    assert serving(agent) == ["false", "true"] and not alarms(agent)
    assert not pool.nodes[0].pids("slurmd") and pool.nodes[1].pids("slurmd")
    job = pool.job("-w", "n1")
    wait_for(lambda: node(agent, "n1")["state"] == "allocated" and not node(agent, "n1")["flag"],
             "the node to come back for a job")
    pool.head.run("scancel", job)
    order(agent, "node", "n2", "power-down")
    wait_for(lambda: "powered-down" in node(agent, "n2")["flag"], "the order to switch off")
    order(agent, "node", "n2", "power-up")
    wait_for(lambda: "powered-down" not in node(agent, "n2")["flag"], "the order to switch on")
