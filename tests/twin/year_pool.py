"""The recipe of a Slurm pool. alpha is the head, and bravo the only node."""

import shutil
import subprocess
import time

from cluster_nodes import KIND
from waiting import need
from writer import Writer
from year_recipe import Recipe

HEAD, NODE = (KIND.node(number, "outside") for number in (1, 2))
SAVING = 7  # seconds; slurmctld begins to save a new job after at most five


class Submitter(Writer):
    """A login machine. A record is a job that Slurm accepts. When it runs, it leaves a file."""

    pause, noticed = 5, 8

    def __init__(self, switch, folder):
        self.jobs = folder / "jobs"
        self.jobs.mkdir()
        self.accounted = set()  # the jobs that Slurm has listed, or need not have saved
        shutil.copy("/etc/munge/munge.key", folder / "munge.key-file")
        subprocess.run(["munged", "--force", *(f"--{name}={folder}/munge.{name}" for name in (
            "key-file", "socket", "pid-file", "log-file", "seed-file"))], check=True)
        self.conf = folder / "slurm.conf"
        self.conf.write_text(f"ClusterName=lab\nSlurmctldHost=alpha({HEAD})\nMessageTimeout=3\n"
                             f"SlurmUser=slurm\nAuthInfo=socket={folder}/munge.socket\n")
        super().__init__(switch)

    def slurm(self, *command):
        """Run a command of Slurm, and return its standard output."""
        done = subprocess.run([*self.inside, "env", f"SLURM_CONF={self.conf}", "timeout", "8",
                               *command], capture_output=True, text=True, check=False)
        return done.stdout.strip()

    def submit(self, name, script, *options):
        return self.slurm("sbatch", "--parsable", "--chdir=/", "--output=/dev/null",
                          f"--job-name={name}", f"--wrap={script}", *options)

    def send(self, number):
        return self.submit(number, f": >{self.jobs}/{number}")

    def has_run_since(self, moment):
        return any((self.jobs / str(number)).exists()
                   for number, accepted in self.acknowledged if accepted > moment)

    def count_lost(self):
        """An accepted job is lost if it has not run, and Slurm does not know it."""
        accepted = {str(number) for number, _ in self.acknowledged}
        self.accounted.update(self.slurm("squeue", "-h", "--states=all", "--format=%j").split())
        return len(accepted.difference(self.accounted, (file.name for file in self.jobs.iterdir())))

    def excuse_unsaved(self):
        self.accounted.update(str(number) for number, accepted in self.acknowledged
                              if accepted > time.monotonic() - SAVING)


class Pool(Recipe):
    upgraded = ("munge", "slurmctld", "slurmd")
    words = {"head": "alpha", "n[1-40]": "bravo", "n7": "bravo", "10.0.0.254": HEAD,
             "10.0.0.[1-40]": NODE}
    own_events = ("duplicate-job",)
    limits = {"other-loses-power": 0, "patch": 0}
    redundant, mostly_waits = False, True

    def __init__(self, folder):
        super().__init__(folder)
        self.members, self.job = [self.alpha], None
        self.alpha.enabled, self.bravo.enabled = ("munge", "slurmctld"), ("munge", "slurmd")

    def build(self):
        self.follow(self.alpha, "getting-started.md", "systemctl enable --now noriad")
        self.follow(self.alpha, "compute.md", "chattr")
        self.follow(self.alpha, "compute.md", "cluster-name lab")
        # A guest has less than the page's 16 CPUs and 62 GiB.
        self.alpha.sh("echo SlurmdParameters=config_overrides >>/etc/slurm/slurm.conf; "
                      "systemctl restart slurmctld")
        self.follow(self.bravo, "compute.md", "SLURMD_OPTIONS")
        return Submitter(self.switch, self.rack.folder)

    def cut_power(self, node):
        super().cut_power(node)
        if node is self.alpha:
            self.writer.excuse_unsaved()

    def is_ready(self):
        return self.writer.has_run_since(self.repaired) and self.alpha.noria().ok

    def has_drained(self):
        """Older jobs do not count: Slurm may still list one that has died in a blackout."""
        jobs = self.writer.slurm("squeue", "-h", "-w", "bravo", "--format=%A").split()
        return all(int(job) < int(self.job) for job in jobs)

    def patch(self, _head):
        """The node has no agent, so compute.md's orders take the place of a maintenance."""
        drain, resume = self.read("compute.md", "n7 drain").commands
        self.alpha.sh(f"{drain.text}; systemctl restart noriad")
        self.writer.slurm("scancel", self.job)
        self.wait(self.has_drained, "the jobs' end")
        self.bravo.shut_down()
        self.bravo.switch_on()
        self.alpha.sh(resume.text)

    def play(self, event):
        """One job runs through the event. It must survive unless its node boots."""
        def find_job():
            return self.bravo.run("pgrep", "-fx", f"sleep 9999{self.job}").text

        def read_boot():
            return self.bravo.must("cat", "/proc/sys/kernel/random/boot_id")

        def play_until_a_job_runs(*arguments):
            """The pool's only node may be away. Jobs are then accepted, but none runs."""
            event(*arguments)
            self.power_up()
            now = time.monotonic()
            self.wait(lambda: self.writer.has_run_since(now), "a new job to run")

        self.job = self.writer.submit("long", "exec sleep 9999$SLURM_JOB_ID")
        process, boot = self.wait(find_job, "a running job"), read_boot()
        time.sleep(SAVING)
        super().play(play_until_a_job_runs)
        need(read_boot() != boot or find_job() == process, "a running job has ended")
        self.writer.slurm("scancel", self.job)
