"""A compute pool of real Slurm: each machine is a namespace of this host."""

import itertools
import os
import pathlib
import shutil
import subprocess
import xml.etree.ElementTree as ElementTree

from machine import Machine
from netconf import wait_for

COMPUTE = "urn:noria:yang:noria-compute"

# What a laboratory needs and Noria has no nodes for.
SETTINGS = """# a laboratory
SlurmctldParameters=enable_configless
SlurmUser=root
StateSaveLocation={folder}/state
SlurmctldPidFile=/run/slurmctld.pid
SlurmdPidFile=/run/slurmd.pid
SlurmdSpoolDir=/run/slurmd
SlurmdParameters=config_overrides
SlurmctldLogFile=/run/slurmctld.log
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
JobAcctGatherType=jobacct_gather/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
ReturnToService=2
MessageTimeout=5
SlurmdTimeout=10
SlurmctldTimeout=5
SchedulerParameters=batch_sched_delay=0,sched_interval=2
KillWait=1
"""

NUMBERS = itertools.count()


class PoolMachine(Machine):
    """One with an address on a bridge; a head, whose number is above 200, has a slurm.conf."""

    def __init__(self, folder, bridge, name, number):
        netns, port = f"{bridge}-{name}", f"{bridge}p{number}"
        self.address = f"10.77.0.{number}"
        subprocess.run(["ip", "netns", "add", netns], check=True)
        subprocess.run(["ip", "link", "add", port, "type", "veth", "peer", "name", "eth0",
                        "netns", netns], check=True)
        subprocess.run(["ip", "link", "set", port, "master", bridge, "up"], check=True)
        for command in (["addr", "add", f"{self.address}/24", "dev", "eth0"],
                        ["link", "set", "eth0", "up"], ["link", "set", "lo", "up"]):
            subprocess.run(["ip", "-n", netns, *command], check=True)
        super().__init__(folder, netns, name, [
            "mkdir -p /run/munge /etc/slurm", f"mount --bind {folder}/munge /run/munge",
            # Slurm 24.11 reaches srun by the name of its machine.
            "(cat /etc/hosts; echo 10.77.0.201 head1; echo 10.77.0.202 head2) >/run/hosts",
            "mount --bind /run/hosts /etc/hosts",
            *([f"mount --bind {folder}/etc /etc/slurm"] if number > 200 else [])])


class Pool:
    """Machines for controllers, with munged on the first, and nodes without anything running."""

    def __init__(self, folder, nodes=3, heads=1, settings=SETTINGS):
        self.folder = pathlib.Path(folder)
        # Its ports go a while after its namespaces, so the next one has another name.
        self.bridge = f"s{os.getpid() % 100000}x{next(NUMBERS)}"
        for part in ("munge", "etc", "state"):
            (self.folder / part).mkdir(mode=0o755, parents=True)
        subprocess.run(["ip", "link", "add", self.bridge, "type", "bridge"], check=True)
        subprocess.run(["ip", "link", "set", self.bridge, "up"], check=True)
        self.heads = [PoolMachine(folder, self.bridge, f"head{i + 1}", 201 + i)
                      for i in range(heads)]
        self.head = self.heads[0]
        self.nodes = [PoolMachine(folder, self.bridge, f"n{i + 1}", 1 + i) for i in range(nodes)]
        self.conf = self.folder / "etc" / "slurm.conf"
        self.conf.write_text(settings.format(folder=self.folder))
        (self.folder / "etc" / "cgroup.conf").write_text("CgroupPlugin=cgroup/v1\n")
        self.key = self.folder / "munge.key"
        self.key.write_bytes(os.urandom(64))
        self.key.chmod(0o400)
        self.head.run("munged", "--force", f"--key-file={self.key}",
                      f"--log-file={self.folder}/munged.log", f"--seed-file={self.folder}/seed",
                      "--pid-file=/run/munged.pid", "--socket=/run/munge/munge.socket.2")

    def configuration(self, more="", nodes=None, partitions="", cpus=1):
        """The pool as Noria's configuration."""
        heads = "".join(f"<controller><name>{head.name}</name><address>{head.address}</address>"
                        "</controller>" for head in self.heads)
        count = len(self.nodes)
        nodes = nodes if nodes is not None else (
            f"<node><name>n[1-{count}]</name><address>10.77.0.[1-{count}]</address>"
            f"<cpus>{cpus}</cpus></node>")
        return (f'<compute-pool xmlns="{COMPUTE}"><cluster-name>lab</cluster-name>'
                f"<munge-key>{self.key}</munge-key>{heads}{more}{nodes}"
                "<partition><name>all</name><nodes>ALL</nodes><default>true</default></partition>"
                f"{partitions}</compute-pool>")

    def start_node(self, node):
        servers = ",".join(f"{head.address}:6817" for head in self.heads)
        node.begin("slurmd", "-D", "--conf-server", servers)

    def start_nodes(self):
        for node in self.nodes:
            self.start_node(node)
        wait_for(lambda: self.idle() == len(self.nodes), "all nodes to be idle")

    def idle(self):
        return int(self.head.run("sinfo", "-h", "-p", "all", "-t", "idle", "-o", "%D",
                                 check=False).strip() or 0)

    def job(self, *options, script="sleep 600"):
        """Give a job to the pool; return its number."""
        return self.head.run("sbatch", "--parsable", "--output=/dev/null", "--chdir=/", *options,
                             f"--wrap={script}").strip()

    def job_state(self, job):
        """Its state and node: 'RUNNING n1'."""
        return self.head.run("squeue", "-h", "-t", "all", "-j", job, "-o", "%T %N",
                             check=False).strip()

    def hurry(self, job):
        """Slurm has a job of a dead node wait for two minutes before it starts elsewhere."""
        wait_for(lambda: self.job_state(job).startswith("PENDING"), "the job to be requeued")
        self.head.run("scontrol", "update", f"jobid={job}", "starttime=now")

    def __enter__(self):
        return self

    def __exit__(self, *exc):
        for machine in [*self.nodes, *self.heads]:
            machine.end()
        subprocess.run(["ip", "link", "delete", self.bridge], check=True)
        shutil.rmtree(self.folder / "state", ignore_errors=True)


def action(kind, name, verb, content=""):
    """An order on a node or a partition, for Session.request()."""
    return (f'<action xmlns="urn:ietf:params:xml:ns:yang:1"><compute-pool xmlns="{COMPUTE}">'
            f"<status><{kind}><name>{name}</name><{verb}>{content}</{verb}></{kind}></status>"
            "</compute-pool></action>")


def rows(daemon, kind):
    """The state of nodes or partitions: a dict of dicts; flags are in a set."""
    filter_ = (f'<filter type="subtree"><compute-pool xmlns="{COMPUTE}"><status><{kind}/></status>'
               "</compute-pool></filter>")
    with daemon.session() as session:
        data = session.data("get", filter_)
    found = {}
    for row in ElementTree.fromstring(f"<x>{data}</x>").iter(f"{{{COMPUTE}}}{kind}"):
        leaves = {"flag": set()}
        for leaf in row:
            name = leaf.tag.split("}")[1]
            if name == "flag":
                leaves["flag"].add(leaf.text)
            else:
                leaves[name] = leaf.text
        found[leaves.get("name")] = leaves
    return found


def node(daemon, name):
    return rows(daemon, "node").get(name, {"flag": set()})
