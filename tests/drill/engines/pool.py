"""A compute pool: slurmctld on the first node, slurmd on both, and Slurm's tools beside Noria."""

import dataclasses
import re
from typing import Iterator

from commits import WAYS, Change, commit
from world import STUCK, Complaint, Configuration, Engine, Fact, Failure, Node, Outage, need, step

SETTINGS = """SlurmctldParameters=enable_configless
SlurmUser=root
StateSaveLocation=/run/slurm-state
SlurmctldPidFile=/run/slurmctld.pid
SlurmctldLogFile={logs}/slurmctld
SlurmdPidFile=/run/slurmd.pid
SlurmdSpoolDir=/run/slurmd
SlurmdParameters=config_overrides
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=batch_sched_delay=0,sched_interval=3
ReturnToService=2
MessageTimeout=30
SlurmdTimeout=0
KillWait=1
"""
POOL = "compute-pool"
SECOND = "node-2"  # the node that comes and goes
OWN = "own"  # the partition that scontrol makes
PARTITIONS = ("a", "b")
TOOLS = ("noria", "slurm")
JOBS_MOST = 4


@dataclasses.dataclass(frozen=True)
class Job:
    """A line of squeue."""

    state: str
    partition: str
    node: str
    asked_node: str


class Pool(Engine):
    """Jobs sleep for 24 hours and cannot be requeued, so one that ends was ended."""

    name = "pool"
    backends = ("compute",)
    scenes = ("pool",)
    knows_duty = False
    evening = ("pool-clear",)

    head: Node
    alive: dict[str, Job]  # the jobs that were submitted and not cancelled, as last seen
    jobs: dict[str, Job]  # those of squeue
    limits: dict[str, str]  # of the partitions of slurmctld, in minutes
    cpus: dict[str, str]  # of its nodes
    answers = False
    commits = 0

    def prepare(self, node: Node) -> None:
        self.head = self.world.nodes[0]
        self.alive, self.jobs, self.limits, self.cpus = {}, {}, {}, {}
        machine = node.machine
        machine.put("/etc/munge/drill.key", "the key of the drill's pool, " * 4, 0o400)
        machine.run("mkdir", "-p", "/run/munge", "/run/slurm-state")
        machine.run("munged", "--force", "--key-file=/etc/munge/drill.key")
        if node is self.head:
            machine.put("/etc/slurm/slurm.conf", SETTINGS.format(logs=self.world.folder / "logs"))
            machine.put("/etc/slurm/cgroup.conf", "CgroupPlugin=cgroup/v1\n")

    def set_up(self) -> None:
        commit(self.head, Change({
            f"{POOL} cluster-name": "drill", f"{POOL} munge-key": "/etc/munge/drill.key",
            f"{POOL} controller {self.head.name} address": self.head.machine.address,
            **self.node_settings(self.head), **self.node_settings(self.head.peer),
            f"{POOL} partition all nodes": "ALL"}, accepted=True))
        for node in self.world.nodes:
            self.start_slurmd(node)

    def start_slurmd(self, node: Node) -> None:
        node.machine.spawn("slurmd", "slurmd", "-D", "--conf-server", self.head.machine.address)

    @staticmethod
    def node_settings(node: Node) -> Configuration:
        return {f"{POOL} node {node.name} address": node.machine.address,
                f"{POOL} node {node.name} cpus": "2"}

    def has(self, kind: str, name: str) -> bool:
        return any(path.startswith(f"{POOL} {kind} {name} ") for path in self.head.configuration)

    def is_needed(self, kind: str, name: str) -> bool:
        return any(name in ((job.partition,) if kind == "partition" else (job.node, job.asked_node))
                   for job in self.jobs.values())

    # The checks.

    def commands(self, node: Node) -> dict[str, list[str]]:
        # With the controller away, each tool would try for a long time.
        return {"pool": ["sh", "-c", "kill -0 $(cat /run/slurmctld.pid) && "
                         "squeue -h -o 'job|%i|%T|%P|%N|%n' && "
                         "printf 'show partition\\nshow node\\n' | scontrol -o && echo answered"]
                } if node is self.head and self.has("partition", "all") else {}

    def see(self, node: Node, outputs: dict[str, str]) -> None:
        if node is not self.head:
            return
        text = outputs.get("pool", "")
        self.answers = "answered" in text and "PartitionName=" in text
        if not self.answers:
            return
        rows = (line.split("|") for line in text.splitlines() if line.startswith("job|"))
        self.jobs = {row[1]: Job(*row[2:]) for row in rows if row[2] != "COMPLETING"}
        self.limits = {name: str(int(limit[3:5])) if ":" in limit else "unlimited" for name, limit
                       in re.findall(r"^PartitionName=(\S+).* MaxTime=(\S+)", text, re.M)}
        self.cpus = dict(re.findall(r"^NodeName=(\S+).* CPUTot=(\d+)", text, re.M))
        self.alive = {number: self.jobs.get(number, job) for number, job in self.alive.items()}

    def summary(self) -> str:
        jobs = " ".join(f"{number}:{job.partition}:{job.node or 'waits'}"
                        for number, job in sorted(self.jobs.items()))
        return f"partitions {self.limits} nodes {self.cpus} jobs {jobs}"

    def losses(self) -> Iterator[str]:
        for number, job in self.alive.items():
            if number not in self.jobs and self.answers:
                yield f"job {number} of the partition {job.partition} has ended unasked"

    def complaints(self) -> Iterator[Complaint]:
        if self.head.managed and not self.answers:
            yield Complaint(STUCK, "slurmctld", "slurmctld does not answer", 90)

    def facts(self, node: Node) -> dict[str, Fact]:
        if node is not self.head or not self.answers:
            return {}
        facts = {}
        for name in ("all", *PARTITIONS):
            limit = node.configuration.get(f"{POOL} partition {name} max-time", "unlimited")
            if self.has("partition", name) or not self.is_needed("partition", name):
                facts[f"pool partition {name}"] = Fact(
                    limit if self.has("partition", name) else "none", self.limits.get(name, "none"))
        for name in (self.head.name, SECOND):
            if not self.is_needed("node", name):
                facts[f"pool node {name}"] = Fact(
                    node.configuration.get(f"{POOL} node {name} cpus", "none"),
                    self.cpus.get(name, "none"))
        return facts

    def outages(self, node: Node) -> Iterator[Outage]:
        for kind, names in (("partition", self.limits), ("node", self.cpus)):
            for name in names if node is self.head else ():
                if not self.has(kind, name):
                    yield Outage(POOL, f"has the {kind} {name}", ("compute-change-waits", "drift"))

    def spoil(self, node: Node) -> Configuration:
        """Slurm's parser takes this state, and slurmctld does not start with it."""
        return {f"{POOL} node bad address": "10.99.0.9",
                f"{POOL} node bad parameter State value": "NONSENSE"}

    def allows(self, fault: str, node: Node) -> bool:
        return fault == "boot"

    # Jobs and orders.

    def add_job(self, partition: str, options: str = "") -> None:
        answer = self.head.run("sbatch --parsable --no-requeue --output=/dev/null --chdir=/ "
                               f"-p {partition} {options} --wrap 'exec sleep 86400'")
        if answer.ok:
            self.alive[answer.text.split()[-1]] = Job("PENDING", partition, "", "")

    def end_job(self, number: str, tool: str) -> None:
        del self.alive[number]
        if tool == "noria" and self.head.managed:
            self.head.must_call(f"cancel-job job {number}")
        elif not self.head.run(f"scancel {number}").ok:
            raise Failure(STUCK, "scancel", f"job {number} cannot be cancelled")

    @step(6, partition=("all", *PARTITIONS), options=("any", "held", "second"))
    def submit(self, partition: str, options: str) -> None:
        need(self.answers and partition in self.limits and len(self.alive) < JOBS_MOST)
        self.add_job(partition, {"any": "", "held": "--hold", "second": f"-w {SECOND}"}[options])

    @step(5, tool=TOOLS, which=("oldest", "newest"))
    def cancel(self, tool: str, which: str) -> None:
        need(self.answers and self.alive)
        self.end_job(list(self.alive)[0 if which == "oldest" else -1], tool)

    @step(2, tool=TOOLS, verb=("drain", "resume", "resume"))
    def order(self, tool: str, verb: str) -> None:
        need(self.answers and self.head.managed)
        name = self.head.name
        if tool == "noria":
            self.head.must_call(f"{POOL} status node {name} {verb}"
                                + " reason drill" * (verb == "drain"))
        else:
            self.head.run(f"scontrol update nodename={name} state={verb} reason=drill")

    @step(1)
    def own_partition(self) -> None:
        need(self.answers and OWN not in self.limits and len(self.alive) < JOBS_MOST)
        self.head.run(f"scontrol create partitionname={OWN} nodes={self.head.name}")
        self.add_job(OWN)

    @step(1)
    def reconfigure(self) -> None:
        """Slurm itself would end the jobs of a partition that the file lacks."""
        need(self.answers and not self.is_needed("partition", OWN))
        self.head.run("scontrol reconfigure")

    @step(0)
    def clear(self) -> None:
        for number in list(self.alive):
            self.end_job(number, "noria")
        self.head.run("scontrol reconfigure")
        self.head.must_call(f"{POOL} status node {self.head.name} resume")
        for node in self.world.nodes:  # slurmd 22.05 can crash while its node comes and goes
            if self.has("node", node.name) and "slurmd" not in node.programs:
                node.note("(slurmd has ended, and is started again)")
                self.start_slurmd(node)

    # Commits.

    def change(self, change: Change, way: str, in_the_way: bool = False) -> None:
        need(self.answers)
        change.accepted = False if in_the_way else None if self.jobs else True
        members = self.head.reach  # in a group, a member that is no controller commits, too
        self.commits += 1
        commit(members[self.commits % len(members)], change, way)
        self.world.wait_for_group()
        self.world.look()
        lost = any(self.has("partition", name) for name in set(PARTITIONS) - set(self.limits))
        if way.startswith("killed") and lost and not self.is_needed("partition", OWN):
            self.head.run("scontrol reconfigure")  # as the alarm drift advises

    @step(5, partition=PARTITIONS, way=WAYS)
    def partition(self, partition: str, way: str) -> None:
        """Delete it, or add it; a job comes while the commit can be taken back."""
        place = f"{POOL} partition {partition}"
        if self.has("partition", partition):
            self.change(Change(deletes=[place]), way, self.is_needed("partition", partition))
        else:
            self.change(Change({f"{place} nodes": "ALL"},
                               meanwhile=lambda: self.add_job(partition)), way)

    @step(3, way=WAYS)
    def second_node(self, way: str) -> None:
        if self.has("node", SECOND):
            self.change(Change(deletes=[f"{POOL} node {SECOND}"]), way,
                        self.is_needed("node", SECOND))
        else:
            self.change(Change(self.node_settings(self.head.peer),
                               meanwhile=lambda: self.add_job("all", f"-w {SECOND}")), way)

    @step(2, way=WAYS)
    def resize(self, way: str) -> None:
        path = f"{POOL} node {SECOND} cpus"
        need(self.has("node", SECOND))
        self.change(Change({path: "4" if self.head.configuration[path] == "2" else "2"},
                           meanwhile=lambda: self.add_job("all", f"-w {SECOND}")), way)

    @step(2, partition=PARTITIONS, minutes=("50", "59"), way=WAYS)
    def limit(self, partition: str, minutes: str, way: str) -> None:
        need(self.has("partition", partition))
        self.change(Change({f"{POOL} partition {partition} max-time": minutes}), way)
