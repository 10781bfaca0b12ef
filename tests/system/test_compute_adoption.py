"""'noriad --adopt' and a commit leave a pool as it is, by what its slurmctld shows."""

import re
import shutil
import signal
import subprocess

import pytest

from compute import SETTINGS, Pool, node, rows
from kit.slurm import alarms, commit, order
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("Slurm")

HEAD = "ClusterName=lab\nSlurmctldHost=head1(10.77.0.201)\n"
NODES = "NodeName=n[1-4] NodeAddr=10.77.0.[1-4]\n"

# Each has slurm.conf, and the files that it includes.
FILES = {
    "defaults": {"slurm.conf": """ClusterName=Lab.Example
ControlMachine=head1
ControlAddr=10.77.0.201
ResumeTimeout=600
SuspendTime=-1
NodeName=DEFAULT CPUs=4 RealMemory=2k Feature=old
NodeName=n[1-2] NodeAddr=10.77.0.[1-2] \\\r
  Features=new,ssd \\\x20
  Weight=3 Gres=gpu:1
nodename=n[3-4] nodeaddr=10.77.0.[3-4] Procs=2 RealMemory=010
NodeName=v6 NodeAddr=2001:db8::1 State=FUTURE
PartitionName=DEFAULT Nodes=n[1-4] AllowAccounts=students MaxTime=1-12 ExclusiveUser=YES
PartitionName=staff Nodes=n1 AllowAccounts=staff Priority=7 PriorityTier=2
PartitionName=long Default=YES MaxTime=-1 DefaultTime=0
PartitionName=debug Default=true Nodes=all State=DRAINING
PartitionName=empty Nodes=""
"""},
    "includes": {"slurm.conf": HEAD + """SuspendTime=900
SuspendProgram=/bin/true
ResumeProgram=/bin/true
SuspendExcNodes=n[1-4]:2
NodeName=n1 NodeAddr=10.77.0.1
NodeName=DEFAULT CPUs=16 RealMemory=64000
Include %c.conf
NodeName=n4 NodeAddr=10.77.0.4
NodeSet=fast Feature=fast
PartitionName=all Nodes=n[1-2],fast Default=1
""", "lab.conf": """NodeName=n[2-3] NodeAddr=10.77.0.[2-3] Feature=fast
NodeName=DEFAULT Weight=9
PartitionName=DEFAULT MaxTime=10
PartitionName=inner Nodes=n2
"""},
    "all included": {"slurm.conf": "Include head.conf\nInclude nodes.conf\n"
                                   "PartitionName=all Nodes=n[1-4]\n",
                     "head.conf": HEAD, "nodes.conf": NODES},
}

PASSING = re.compile(r"^(BOOT_TIME|HASH_VAL|Configuration data).*|(LastBusyTime|Reason)=.*|"
                     r"Partitions=.*|"  # in the order of the file; each partition names its nodes
                     r"\+NOT_RESPONDING", re.M)


@pytest.fixture(name="machine", scope="module")
def fixture_machine(tmp_path_factory):
    with Pool(tmp_path_factory.mktemp("pool"), nodes=0) as pool:
        yield pool


@pytest.fixture(name="pool")
def fixture_pool(machine):
    """The machine of a controller that has never run."""
    yield machine
    machine.head.signal(signal.SIGKILL, "slurm")
    wait_for(lambda: not machine.head.pids("slurm"), "slurmctld to end")
    shutil.rmtree(machine.folder / "state")
    (machine.folder / "state").mkdir()


@pytest.fixture(name="agent")
def fixture_agent(pool, daemon_factory):
    return daemon_factory(prefix=pool.head.prefix, null="all", start=False)


def write(pool, files):
    for name, text in files.items():
        settings = SETTINGS.format(folder=pool.folder).replace("Timeout=10", "Timeout=0")
        (pool.conf.parent / name).write_text((settings if name == "slurm.conf" else "") + text)


def adopt(pool, agent):
    """What it prints, with the key of the laboratory."""
    done = subprocess.run(agent.command("--adopt", "-l", "notice"), check=False,
                          capture_output=True, text=True, timeout=60)
    done.stdout = done.stdout.replace("<cluster-name>",
                                      f"<munge-key>{pool.key}</munge-key><cluster-name>")
    return done


def shown(pool):
    """What a new slurmctld says of its configuration, nodes and partitions, in any order."""
    pool.head.signal(signal.SIGKILL, "slurm")
    wait_for(lambda: not pool.head.pids("slurm"), "slurmctld to end")
    pool.head.run("slurmctld", "-c")
    wait_for(lambda: "is UP" in pool.head.run("scontrol", "ping", check=False), "slurmctld")
    return [sorted(PASSING.sub("", pool.head.run("scontrol", "show", kind)).split("\n\n"))
            for kind in ("config", "node", "partition")]


@pytest.mark.parametrize("name", FILES)
def test_the_pool_means_the_same_afterwards(pool, agent, name):
    write(pool, FILES[name])
    before = shown(pool)
    done = adopt(pool, agent)
    assert "<compute-pool" in done.stdout and done.returncode == 0, done.stderr  # without IPVS
    assert "slurm.conf, line 3: SlurmUser stays in the file" in done.stderr
    assert ("ExclusiveUser" in done.stderr) == (name == "defaults")
    assert ("NodeName=n[2-3] stays in the file" in done.stderr) == (name == "includes")
    agent.start()
    commit(agent, done.stdout)
    assert "# BEGIN noriad" in pool.conf.read_text()
    wait_for(lambda: rows(agent, "node"), "the state")
    assert "drift" not in agent.log()
    agent.stop()
    assert shown(pool) == before


def test_all_that_the_model_cannot_hold_is_listed(pool, agent):
    write(pool, {"slurm.conf": HEAD + 'NodeName=n1 Reason="\\#1"\nPartitionName=a+b Nodes=n1\n'})
    done = adopt(pool, agent)
    assert done.returncode == 1 and "compute-pool" not in done.stdout
    assert "cannot hold Reason=#1" in done.stderr and "cannot hold PartitionName=a+b" in done.stderr
    assert "noriad: compute is left out" in done.stderr


def test_a_machine_that_is_no_controller_adopts_no_pool(pool, agent):
    write(pool, {"slurm.conf": HEAD.replace("head1", "head9") + NODES})
    done = adopt(pool, agent)
    assert "compute is left out" not in done.stderr and "compute-pool" not in done.stdout
    assert "this machine is no controller" in done.stderr


@pytest.mark.parametrize("files, complaint", [
    ({"slurm.conf": "PartitionName=DEFAULT AllowGroups=root\nPartitionName=all Nodes=ALL\n"},
     "has the setting AllowGroups of the partition all"),
    ({"slurm.conf": "PartitionName=all MaxTime=5\n"}, "has the setting MaxTime"),
    ({"slurm.conf": "SlurmctldHost=head2\n"}, "has the controller head2"),
    ({"slurm.conf": "Include a.conf\n", "a.conf": "ClusterName=other\n"},
     "ClusterName=other in /etc/slurm/a.conf overrides"),
    ({"slurm.conf": "Include a.conf\n", "a.conf": "PartitionName=p Default=YES\n"},
     "a.conf makes p that"),
    ({"slurm.conf": "Include a.conf\n", "a.conf": "NodeName=m1\n"}, "m1 is in two lines"),
    ({"slurm.conf": "Include a.conf\n", "a.conf": "Include a.conf\n"}, "include each other"),
    ({"slurm.conf": "Include none.conf\n"}, "no file /etc/slurm/none.conf"),
    ({"slurm.conf": "CommunicationParameters=NoInAddrAny\n"}, "add EnableIPv6 to"),
])
def test_a_commit_neither_loses_nor_is_overridden_by_other_lines(pool, agent, files, complaint):
    write(pool, files)
    before = pool.conf.read_text()
    with pytest.raises(RpcError, match=complaint):
        commit(agent.start(), pool.configuration(
            nodes="<node><name>m1</name><address>fd77::1</address></node>"))
    assert pool.conf.read_text() == before


def test_nodes_that_slurm_hides_are_shown(pool, agent):
    write(pool, {"slurm.conf": HEAD + NODES + "NodeName=c1 NodeAddr=10.77.0.9 State=CLOUD CPUs=2\n"
                 "NodeName=f1 NodeAddr=10.77.0.8 State=FUTURE\nPartitionName=all Nodes=ALL\n"
                 "SuspendTime=900\nSuspendProgram=/bin/true\nResumeProgram=/bin/true\n"})
    commit(agent.start(), adopt(pool, agent).stdout)
    wait_for(lambda: "powered-down" in node(agent, "c1")["flag"], "the cloud node")
    assert node(agent, "c1")["serves"] == "false" and node(agent, "c1")["cpus"] == "2"
    assert node(agent, "f1")["state"] == "future" and node(agent, "f1")["serves"] == "false"
    order(agent, "node", "c1", "power-down")
    order(agent, "node", "c1", "power-up")
    wait_for(lambda: "powering-up" in node(agent, "c1")["flag"], "the node to be switched on")
    assert "drift" not in agent.log() and not [kind for kind, name in alarms(agent) if name == "f1"]
