"""The row of Slurm. Both machines are members and compute nodes, and alpha is the head."""

import contextlib
import time

import year_pool
from bad_day_row import BOUND_MINOR, SETTLE, Row, unit_broken
from waiting import need, wait

PAUSE = 25  # seconds between the two steps of a job


class Pool(Row, year_pool.Pool):
    links = ("outside",)
    wrong_change = ["set compute-pool partition all default false"]
    right_change = ["set compute-pool partition all max-time 1d"]
    minor_settings = BOUND_MINOR

    def __init__(self, folder):
        super().__init__(folder)
        self.members = self.nodes
        for node in self.nodes:
            node.enabled += ("corosync",)

    def build(self):
        self.found_group()
        client = super().build()
        self.alpha.commit([f"set compute-pool node alpha address {year_pool.HEAD} cpus 16 "
                           "memory 62G"])
        self.alpha.sh("systemctl enable --now slurmd")
        return client

    def active(self):
        """The head cannot hand its work over."""
        return self.bravo

    def is_ready(self):
        states = self.writer.slurm("sinfo", "-hN", "--format=%t").split()
        return super().is_ready() and len(states) == 2 and set(states) <= {"idle", "mix"}

    @contextlib.contextmanager
    def unit_down(self, node, unit):
        with unit_broken(node, unit):
            node.sh(f"systemctl stop {unit}")
            time.sleep(SETTLE)
            yield
        node.sh(f"systemctl start {unit}")

    def cannot_start(self, _old, new):
        return self.unit_down(new, "slurmd")

    def outage(self, _old, _new):
        return self.unit_down(self.alpha, "slurmctld")

    @contextlib.contextmanager
    def wide_job(self, _old, _new):
        """A job on both nodes is between two steps. Its second step leaves a file for each node."""
        def list_files(name):
            return list(self.writer.jobs.glob(f"{name}.*"))

        def has_ended():
            return not self.writer.slurm("squeue", "-h", f"--jobs={number}")

        first, second = (f"{step}-{time.monotonic_ns()}" for step in ("first", "second"))
        step = "srun sh -c ': >" + str(self.writer.jobs) + "/{}.$SLURM_NODEID'"
        number = self.writer.submit(
            "steps", f"unset SLURM_CONF; {step.format(first)}; sleep {PAUSE}; "
            f"timeout 10 {step.format(second)}", "--nodes=2", "--no-requeue")
        need(number, "Slurm refuses the job")
        wait(lambda: len(list_files(first)) == 2, "the job's first step")
        time.sleep(SETTLE)
        due = time.monotonic() + PAUSE + 10
        yield
        while time.monotonic() < due and not has_ended():
            time.sleep(1)
        self.lost_work = int(len(list_files(second)) < 2)
        self.writer.slurm("scancel", number)
