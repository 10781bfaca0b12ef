"""The verdict on the controller of a real Slurm pool."""

import re
import signal

import pytest

from compute import SETTINGS, Pool, node
from daemon import SOURCE
from kit.clusters import removed
from kit.slurm import commit, order
from machine import hanging
from netconf import wait_for
from verdict import Verdict

pytestmark = pytest.mark.engine("Slurm")

ALONE = "<partition><name>alone</name><nodes>n1</nodes></partition>"


def conditions(agent):
    """The conditions of the pool. The machine may lack other engines."""
    with agent.session() as session:
        return [each for each in Verdict(session).conditions if "compute" in each.resource]


def wait_until_well(agent, *orders):
    wait_for(lambda: {(each.kind, each.nature) for each in conditions(agent)}
             == {(kind, "ordered") for kind in orders}, f"a pool that is well, with {orders}", 120)


def wait_for_fault(agent, *kinds):
    """Wait, for the minute that is promised, until one of some kinds is a warning or worse."""
    return wait_for(lambda: [each for each in conditions(agent)
                             if each.kind in kinds and each.status != "well"], f"{kinds}")[0]


@pytest.fixture(name="pool")
def fixture_pool(tmp_path, request):
    """Two nodes on which each job's prolog fails. The parameter is the number of controllers."""
    with Pool(tmp_path / "pool", nodes=2, heads=getattr(request, "param", 1),
              settings=SETTINGS + "Prolog=/bin/false\n") as pool:
        yield pool


@pytest.fixture(name="agent")
def fixture_agent(pool, daemon_factory):
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    commit(agent, pool.configuration())
    for backup in pool.heads[1:]:
        backup.run("slurmctld")
    pool.start_nodes()
    wait_until_well(agent)
    return agent


def test_the_verdict_on_a_healthy_pool_has_no_alarm(pool, agent):
    """Through starts, orders, and commits that reload and restart slurmctld."""
    commit(agent, pool.configuration(partitions=ALONE))
    commit(agent, pool.configuration(cpus=2))
    for name in ("n1", "n2"):
        order(agent, "node", name, "drain", "<reason>new disk</reason>")
    order(agent, "partition", "all", "down")
    wait_until_well(agent, "compute-drain", "compute-partition-closed")
    agent.stop()
    agent.start()
    wait_until_well(agent, "compute-drain", "compute-partition-closed")
    for name in ("n1", "n2"):
        order(agent, "node", name, "resume")
    order(agent, "partition", "all", "up")
    wait_until_well(agent)
    with agent.session() as session:
        assert not [path for path in session.get("alarms/alarm-list/alarm/resource")
                    if "compute" in path]


def test_the_verdict_names_a_drain_by_slurm(pool, agent):
    commit(agent, pool.configuration(partitions=ALONE))
    pool.job("-p", "alone", "--no-requeue")
    fault = wait_for_fault(agent, "compute-node-drained")
    assert "Prolog error" in fault.text
    wait_for(lambda: wait_for_fault(agent, "compute-node-drained").is_alarm, "its alarm")
    assert wait_for_fault(agent, "compute-no-node").resource.endswith("partition[name='alone']")
    order(agent, "node", "n1", "drain", "<reason>in repair</reason>")
    wait_until_well(agent, "compute-drain")


@pytest.mark.parametrize("pool", [2], indirect=True)
def test_the_verdict_needs_the_backup_controller(pool, agent):
    with hanging(pool.heads[1], "slurmctld"):
        assert "head2" in wait_for_fault(agent, "compute-backup-missing").text
    wait_until_well(agent)
    pool.heads[1].signal(signal.SIGKILL, "slurmctld")
    assert "head2" in wait_for_fault(agent, "compute-backup-missing").text


@pytest.mark.parametrize("program", ["slurmctld", "munged", "slurmd"])
def test_the_verdict_needs_each_daemon(pool, agent, program):
    machine, kinds = ((pool.nodes[0], ("compute-node-silent", "compute-node-down"))
                      if program == "slurmd" else (pool.head, ("compute-controller-missing",)))
    with hanging(machine, program):
        wait_for_fault(agent, *kinds, "state-stale")
    pool.head.run("scontrol", "update", "nodename=n[1-2]", "state=resume", check=False)
    wait_until_well(agent)
    with removed(machine, f"/usr/sbin/{program}"):
        machine.signal(signal.SIGKILL, program)
        wait_for_fault(agent, *kinds, "state-stale")


def test_the_verdict_needs_slurmd_with_the_timers_of_a_new_file(tmp_path, daemon_factory):
    source = (SOURCE / "backends/compute/model/wanted_conf.c").read_text(encoding="utf-8")
    timers = "\n".join(re.findall(r"\w+(?:Interval|Timeout)=\d+", source))
    settings = SETTINGS.replace("MessageTimeout=5\nSlurmdTimeout=10", timers)
    with Pool(tmp_path / "pool", nodes=2, settings=settings) as pool:
        agent = daemon_factory(prefix=pool.head.prefix, null="all")
        commit(agent, pool.configuration())
        pool.start_nodes()
        wait_until_well(agent)
        pool.nodes[0].signal(signal.SIGKILL, "slurmd")
        with hanging(pool.nodes[1], "slurmd"):
            wait_for(lambda: [each.kind for each in conditions(agent) if each.status != "well"]
                     .count("compute-node-silent") == 2, "both alarms", pause=1)
        agent.stop()


def test_the_verdict_needs_scontrol(pool, agent):
    """One that hangs is replaced."""
    with hanging(pool.head, "scontrol"):
        pool.head.run("scontrol", "update", "nodename=n1", "state=drain", "reason=new disk")
        wait_for(lambda: "drain" in node(agent, "n1")["flag"], "the drain")
    with removed(pool.head, "/usr/bin/scontrol"):
        pool.head.signal(signal.SIGKILL, "scontrol")
        assert "scontrol" in wait_for_fault(agent, "compute-controller-missing").text
    wait_until_well(agent, "compute-drain")
