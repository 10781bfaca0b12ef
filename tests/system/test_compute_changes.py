"""Commits and rollbacks on a pool at work, with Slurm's own tools beside Noria."""

import re
import shlex
import signal

import pytest

from cli import noria
from compute import COMPUTE, SETTINGS, Pool, node
from daemon import Daemon
from kit.slurm import commit, order
from machine import hanging
from netconf import RpcError, item, items, wait_for
from write_back import holds_with_defaults

pytestmark = pytest.mark.engine("Slurm")

TWO = "<node><name>n[1-2]</name><address>10.77.0.[1-2]</address><cpus>2</cpus></node>"


class Site:
    """A pool of n1 and n2 with its agent; the machine n3 is not in it yet."""

    def __init__(self, pool, agent):
        self.pool, self.agent = pool, agent

    def noria(self, line):
        return noria(self.agent, *shlex.split(line))

    def do(self, *lines):
        for line in lines:
            done = self.noria(line)
            assert done.status == 0, (line, done.err)
        return done.out

    def change(self, *lines, commit_line="commit"):
        """Set what the lines say below compute-pool, or delete it behind a '-'."""
        self.edit(*lines)
        return self.do(commit_line)

    def edit(self, *lines):
        for line in lines:
            self.do(f"delete compute-pool {line[1:]}" if line[0] == "-"
                    else f"set compute-pool {line}")

    def refusal(self, *lines):
        """What the commit says, which has to change nothing, and which its preview says, too."""
        before = self.pool.conf.read_text()
        self.edit(*lines)
        done = [self.noria(line) for line in ("call preview-pool", "commit")]
        self.do("discard")
        preview, said = (" ".join(one.err.split()) for one in done)
        assert all(one.status for one in done) and preview[:60] == said[:60]
        assert self.pool.conf.read_text() == before
        return said

    def scontrol(self, line):
        return self.pool.head.run("scontrol", *shlex.split(line))

    def running(self, *options):
        job = self.pool.job(*options)
        wait_for(lambda: self.runs(job), "the job to run")
        return job

    def runs(self, job):
        return self.pool.job_state(job).startswith("RUNNING")

    def alarm(self, kind):
        """The text of an active alarm, or ''."""
        leaves = ("alarm-type-id", "is-cleared", "alarm-text")
        with self.agent.session() as session:
            found = zip(*[session.get(f"alarms/alarm-list/alarm/{leaf}") for leaf in leaves])
        return "".join(text for own, cleared, text in found
                       if own.endswith(kind) and cleared == "false")

    def end_jobs(self):
        self.pool.head.run("scancel", "--user=root")
        wait_for(lambda: not self.pool.head.run("squeue", "-h"), "the jobs to end")


def serving(agent):
    return [node(agent, name).get("serves") for name in ("n1", "n2")]


@pytest.fixture(name="shared", scope="module")
def fixture_shared(tmp_path_factory):
    settings = SETTINGS.replace("SlurmdTimeout=10", "SlurmdTimeout=600")
    with Pool(tmp_path_factory.mktemp("pool"), nodes=3, settings=settings) as pool:
        agent = Daemon(tmp_path_factory.mktemp("agent"), prefix=pool.head.prefix, null="all")
        try:
            commit(agent.start(), pool.configuration(nodes=TWO))
            for machine in pool.nodes[:2]:
                pool.start_node(machine)
            wait_for(lambda: serving(agent) == ["true"] * 2, "the nodes")
            yield Site(pool, agent)
        finally:
            agent.stop()


@pytest.fixture(name="site")
def fixture_site(shared):
    yield shared
    shared.noria("discard")
    shared.end_jobs()


def follow(site, refusal):
    """Run the command that a refusal ends with."""
    site.do(re.search(r"noria ((call|delete) [\w -]*?( \d+|default))\b", refusal)[1])


def test_a_commit_that_would_end_jobs_is_refused(site):
    site.change("partition short nodes n1")
    job = site.running("-p", "short")
    held = site.pool.job("-p", "short", "--hold")
    assert f"2 jobs ({held}, {job}): the partition short is removed" in site.refusal(
        "-partition short")
    assert f"({job}): the node n1 gets another number" in site.refusal("node n[1-2] cpus 4")
    excluding = site.pool.job("--hold", "-x", "n2")
    assert f"({excluding}): the node n2 is removed" in site.refusal(
        "-node n[1-2]", "node n1 cpus 2 address 10.77.0.1")
    assert site.runs(job) and site.pool.job_state(held) == "PENDING"
    site.do(f"call cancel-job job {held}")
    follow(site, site.refusal("-partition short"))
    site.change("-partition short")
    assert site.pool.job_state(excluding) == "PENDING"


def test_a_job_that_was_given_to_two_partitions_outlives_the_other_one(site):
    site.change("partition spare nodes n1 state down")
    job = site.running("-p", "all,spare")
    site.change("-partition spare")
    assert site.runs(job)


def test_the_jobs_of_a_stopped_controller_are_not_ended(site):
    site.change("partition short nodes n1")
    job = site.running("-p", "short")
    site.pool.head.signal(signal.SIGTERM, "slurmctld")
    wait_for(lambda: not site.pool.head.pids("slurmctld"), "slurmctld to end")
    site.edit("-partition short")
    assert "start" in site.do("call preview-pool")
    assert f"({job})" in site.noria("commit").err
    site.do("discard")
    site.change("partition short max-time 99")
    assert site.runs(job)
    site.end_jobs()
    site.change("-partition short")


def test_cpus_change_and_a_new_node_is_known_to_the_others(site):
    site.edit("node n[1-2] cpus 4")
    assert "restart" in site.do("call preview-pool")
    site.do("commit")
    assert "CPUTot=4" in site.scontrol("show node n1")
    site.change("node n[1-2] cpus 2", "node n3 address 10.77.0.3")
    site.pool.start_node(site.pool.nodes[2])
    wait_for(lambda: site.pool.idle() == 3, "the new node")
    wait_for(lambda: "NodeName=n3" in site.pool.nodes[0].run(
        "cat", "/run/slurmd/conf-cache/slurm.conf"), "the older node to have the file")
    output = site.pool.folder / "output"
    site.pool.head.run("sbatch", "--wait", "-N3", f"--output={output}", "--chdir=/",
                       "--wrap=srun hostname")
    assert sorted(output.read_text().split()) == ["n1", "n2", "n3"]
    site.change("-node n3")
    site.pool.nodes[2].signal(signal.SIGKILL)


def test_a_rollback_keeps_what_jobs_need(site):
    site.change("node n3 address 10.77.0.3", "partition trial nodes n3",
                "partition all max-time 77", commit_line="commit --confirm 600")
    site.pool.start_node(site.pool.nodes[2])
    job = site.running("-p", "trial")
    assert f"waits for the end of 1 job ({job})" in site.do("commit --cancel")
    assert site.runs(job) and f"({job})" in site.alarm("compute-change-waits")
    assert "MaxTime=UNLIMITED" in site.scontrol("show partition all")
    assert "State=DRAIN" in site.scontrol("show partition trial")
    wait_for(lambda: "drain" in node(site.agent, "n3")["flag"], "the node to take no more jobs")
    site.change("partition all priority 2")
    site.agent.stop()
    site.agent.start()
    site.change("-partition all priority")
    assert site.runs(job) and not site.alarm("drift")
    site.end_jobs()
    wait_for(lambda: not site.alarm("compute-change-waits"), "the rest of the rollback")
    assert not re.search("n3|trial", site.pool.conf.read_text() + site.scontrol("show partition"))
    site.pool.nodes[2].signal(signal.SIGKILL)


def test_a_new_name_is_refused_until_its_advice_is_followed(site):
    job = site.running()
    site.pool.head.run(*re.search("run '(.*)'", site.refusal("cluster-name other"))[1].split())
    site.change("cluster-name other", commit_line="commit --confirm 600")
    assert re.search("ClusterName += other", site.scontrol("show config"))
    assert "keeps the name other" in site.do("commit --cancel")
    site.change("cluster-name other")
    assert site.runs(job) and not site.alarm("compute-change-waits")


def test_a_controller_at_work_gets_no_file_without_its_settings(site):
    assert "is missing" in site.refusal("configuration-file /etc/slurm/slurm-new.conf")


def test_a_controller_that_ends_at_its_start_is_quoted(site):
    job = site.running()
    site.edit("node n9 address 10.77.0.9 parameter State value NONSENSE")
    assert "fatal: Invalid state NONSENSE" in " ".join(site.noria("commit").err.split())
    assert site.runs(job) and "n9" not in site.pool.conf.read_text()


@pytest.mark.parametrize("lines, complaint", [
    (["partition all parameter AllowGroups value 'root\tState=DOWN'"], "control character"),
    (["partition all parameter Nodes value n2"], "Nodes and nodes are one setting"),
    (["node n[1-2] parameter procs value 9"], "procs and cpus are one setting"),
    (["partition default nodes n1"], "default is a reserved word"),
    (["node ALL cpus 1"], "ALL is a reserved word"),
    (["node n[1-2] feature a,b"], "as several"),
    (["controller head1 address 10.77.0.210"], "does not have the address 10.77.0.210"),
    (["partition all max-time 99999999"], "no max-time above"),
])
def test_text_that_slurm_would_misread_is_refused(site, lines, complaint):
    assert complaint in site.refusal(*lines)


def test_there_is_one_default_partition(site):
    refusal = site.refusal("partition first nodes n1 default true")
    follow(site, refusal)
    site.change("partition first nodes n1 default true")
    assert "Default=YES" in site.scontrol("show partition first")
    site.change("-partition first", "partition all default true")


def test_special_characters_arrive(site):
    site.edit("power-saving suspend-after 9000 suspend-program '/opt/a#b/off' "
              "resume-program '/opt/on\\'")
    assert "reconfigure" in site.do("call preview-pool")
    site.do("commit")
    shown = site.scontrol("show config")
    assert "= /opt/a#b/off\n" in shown and "= /opt/on\\\n" in shown
    site.change("-power-saving")


def test_an_order_on_a_partition_outlasts_commits(site):
    order(site.agent, "partition", "all", "down")
    job = site.pool.job()
    site.change("partition other nodes n1")
    with pytest.raises(RpcError):
        commit(site.agent, f'<compute-pool xmlns="{COMPUTE}"><node><name>n8</name><address>'
               "10.77.0.8</address></node></compute-pool>"
               + items(item("bad", "<apply>fail</apply>")))
    assert "n8" not in site.pool.conf.read_text()
    site.change("-partition other")
    assert site.pool.job_state(job) == "PENDING" and "State=DOWN" in site.scontrol("show partition")
    assert "State=down" not in site.pool.conf.read_text()
    order(site.agent, "partition", "all", "up")
    wait_for(lambda: site.runs(job), "the job to run")


def test_drift_is_an_alarm(site):
    for line, words in (("create partitionname=own nodes=n2", "own is not in the file"),
                        ("update partitionname=all maxtime=5", "all has MaxTime=00:05:00"),
                        ("update nodename=n1 availablefeatures=x", "n1 has Feature=x")):
        site.scontrol(line)
        wait_for(lambda words=words: words in site.alarm("drift"), words)
    site.pool.head.run(*re.search("run '(.*?)'", site.alarm("drift"))[1].split())
    wait_for(lambda: not site.alarm("drift"), "the alarm to be cleared")
    right = site.pool.conf.read_text()
    site.pool.conf.write_text(right.replace("MaxTime=unlimited", "MaxTime=7"))
    wait_for(lambda: "MaxTime=7" in site.alarm("drift"), "the alarm about the file")
    site.agent.stop()
    site.agent.start()
    wait_for(lambda: not site.alarm("drift"), "the alarm to be cleared")
    assert site.pool.conf.read_text() == right


SET_BY_HAND = ("MaxTime=01:00:00 OverSubscribe=FORCE:2 DefMemPerCPU=10 AllowGroups=root "
               "DenyAccounts=x DenyQos=q MaxMemPerNode=100 GraceTime=5 MinNodes=2 MaxNodes=2 "
               "OverTimeLimit=3 PriorityJobFactor=4 MaxCPUsPerNode=1 Alternate=all AllocNodes=n1 "
               "LLN=YES ReqResv=YES ExclusiveUser=YES DisableRootJobs=YES CpuBind=cores Nodes=n2 "
               "TRESBillingWeights=CPU=2 JobDefaults=DefCpuPerGPU=2 Default=YES").split()
NODE_BY_HAND = ["Weight=7", "AvailableFeatures=x,y", "ActiveFeatures=x"]


def test_what_scontrol_has_set_outlasts_commits(site):
    def missing():
        shown = (site.scontrol("show partition batch") + site.scontrol("show node n2")).split()
        return [one for one in SET_BY_HAND + NODE_BY_HAND if one not in shown]

    site.change("partition batch nodes n1")
    site.scontrol("update partitionname=batch " + " ".join(SET_BY_HAND))
    site.scontrol("update nodename=n2 " + " ".join(NODE_BY_HAND))
    wait_for(lambda: "n2 has Weight=7" in site.do("call preview-pool"), "the whole list")
    alarm = wait_for(lambda: "batch has AllowGroups" in (text := site.alarm("drift")) and text,
                     "the alarm")
    assert "batch has AllowGroups=root; " in alarm and "batch has MaxTime=01:00:00; " in alarm
    listed = site.do(re.search('"noria (.*?)"', alarm)[1])
    assert [one for one in SET_BY_HAND if one not in listed] == []
    assert "lost" not in site.change("partition all max-time 9") and not missing()
    assert "AllowGroups" not in site.pool.conf.read_text()
    site.change("node n9 address 10.77.0.9", commit_line="commit --confirm 600")  # a restart
    site.do("commit --cancel")
    assert not missing()
    site.edit("node n9 address 10.77.0.9 parameter State value NONSENSE")
    assert site.noria("commit").status and not missing()
    site.do("discard")
    site.edit("partition batch max-time 5")
    for line in ("call preview-pool", "commit"):
        assert "MaxTime=01:00:00 of the partition batch" in " ".join(site.do(line).split())
    assert missing() == ["MaxTime=01:00:00"]
    site.scontrol("reconfigure")
    site.change("-partition batch", "-partition all max-time")
    wait_for(lambda: not site.alarm("drift"), "the alarm to be cleared")


def test_generic_resources_that_scontrol_has_set_outlast_commits(site):
    def shown():
        return re.findall(r"Gres=(\S*)", site.scontrol("show node n[3-4]"))

    site.change("node n[3-4] address 10.77.0.[3-4]", "node n[3-4] generic-resource disk:2048",
                "node n[3-4] generic-resource tape")
    site.pool.start_node(site.pool.nodes[2])
    wait_for(lambda: "State=IDLE " in site.scontrol("show node n3"), "the new node")
    site.edit("partition all max-time 9")
    assert site.do("call preview-pool").split() == ["controller", "reconfigure"]
    site.scontrol("update nodename=n3 gres=disk:5,tape:1")
    site.scontrol("update nodename=n4 gres=")
    wait_for(lambda: "n3 has Gres=disk:5,tape:1; " in site.alarm("drift"), "the alarm")
    assert "lost" not in site.do("commit") and shown() == ["disk:5,tape:1", "(null)"]
    site.change("node n9 address 10.77.0.9")  # a restart
    assert shown() == ["disk:5,tape:1", "(null)"]
    said = site.change("-node n[3-4] generic-resource tape")
    assert "Gres=disk:5,tape:1 of the node n3" in " ".join(said.split())
    assert shown() == ["disk:2K"] * 2
    site.change("-node n9", "-node n[3-4]", "-partition all max-time")
    site.pool.nodes[2].signal(signal.SIGKILL)
    wait_for(lambda: not site.alarm("drift"), "the alarm to be cleared")


def test_an_included_partition_keeps_its_order_and_gets_its_edit(site):
    included, before = site.pool.conf.with_name("more.conf"), site.pool.conf.read_text()
    included.write_text("PartitionName=more Nodes=n1 MaxTime=10\n")
    site.pool.conf.write_text(before + f"Include {included}\n")  # the nodes read it, too
    site.change("partition all max-time 8")
    site.scontrol("update partitionname=more state=down allowgroups=root")
    included.write_text("PartitionName=more Nodes=n1 MaxTime=20\n")
    site.change("-partition all max-time")
    assert {"State=DOWN", "AllowGroups=root", "MaxTime=00:20:00"} <= set(
        site.scontrol("show partition more").split())
    site.pool.conf.write_text(before)
    site.scontrol("reconfigure")


def test_other_spellings_of_slurm_conf_are_no_drift(site):
    settings = {"OverSubscribe": "force", "DefMemPerCPU": "0", "MaxMemPerNode": "1k", "LLN": "1",
                "CpuBind": "core", "DefMemPerGPU": "5", "DefCpuPerGPU": "2", "Priority": "3",
                "OverTimeLimit": "infinite", "PreemptMode": "off", "AllocNodes": "n2,n1"}
    site.change("partition odd nodes n1", *(f"partition odd parameter {name} value {value}"
                                            for name, value in settings.items()))
    site.edit("partition odd max-time 5")
    assert site.do("call preview-pool").split() == ["controller", "reconfigure"]
    site.change("-partition odd")


def test_write_back_of_defaults_changes_nothing_in_slurm(site):
    """The parameter stands in for the leaf max-time, which has a default."""
    site.change("partition odd nodes n1 parameter MaxTime value 30")
    with site.agent.session() as session:
        holds_with_defaults(session, site.pool.conf.read_text)
    site.change("-partition odd")


def test_no_change_deletes_a_reservation(site):
    def reserve(what):
        site.scontrol("create reservation reservationname=big_run starttime=now+9000 duration=60 "
                      f"users=root {what}")

    def follow_advice(refusal):
        site.scontrol(re.search("scontrol (delete .*')", refusal)[1])

    site.change("node n3 address 10.77.0.3", "partition spare nodes n1")
    reserve("nodes=n[2-3]")
    refusal = site.refusal("-node n3")
    assert "1 reservation (big_run): the node n3 is removed" in refusal
    follow_advice(refusal)
    reserve("partition=spare nodes=n1")
    follow_advice(site.refusal("-partition spare"))
    site.change("-node n3", "-partition spare")
    site.change("node n3 address 10.77.0.3", commit_line="commit --confirm 600")
    reserve("nodes=n3")
    assert "1 reservation (big_run)" in " ".join(site.do("commit --cancel").split())
    assert "Nodes=n3" in site.scontrol("show reservation")
    assert "has left the configuration" in " ".join(
        site.noria("call compute-pool node n3 resume").err.split())
    site.scontrol("delete reservationname=big_run")
    wait_for(lambda: not site.alarm("compute-change-waits"), "the rest of the rollback")


def test_a_drain_needs_a_reason_and_replaces_the_former_one(site):
    said = site.noria("call compute-pool node n1 drain").err
    assert 'Mandatory node "reason"' in said and "not shown" not in said
    site.scontrol("update nodename=n1 state=drain reason=fan")
    site.do("call compute-pool node n1 drain reason disk")
    assert "Reason=disk" in site.scontrol("show node n1")
    wait_for(lambda: "Compute node n1 is " in site.do("log"), "the engine's own sentence")
    order(site.agent, "node", "n1", "resume")


def test_a_partition_that_scontrol_has_made_stays_for_its_jobs(site):
    site.scontrol("create partitionname=own nodes=n2")
    job = site.running("-p", "own")
    site.edit("node n9 address 10.77.0.9 parameter State value NONSENSE")
    assert site.noria("commit").status and site.runs(job)  # also on the way back
    site.do("discard")
    site.edit("partition all priority 3")
    assert f"({job})" in site.do("call preview-pool")
    site.do("commit")
    assert site.runs(job)
    site.end_jobs()
    site.change("-partition all priority")
    assert "own" not in site.scontrol("show partition")


def test_orders_look_before_and_after(site):
    for verb in ("resume", "power-up"):
        order(site.agent, "node", "n1", verb)
    with pytest.raises(RpcError, match="no node n1 state=down"):
        order(site.agent, "node", "n1 state=down", "resume")
    job, fixed = site.running(), site.running("--no-requeue")
    assert "only a job that waits" in " ".join(site.noria(f"call hold-job job {job}").err.split())
    assert "Slurm refuses" in site.noria(f"call requeue-job job {fixed}").err
    for verb in ("release", "requeue", "requeue", "hold", "hold", "release", "cancel", "cancel"):
        site.do(f"call {verb}-job job {job}")
    assert site.runs(fixed)


def test_a_requeued_job_takes_orders_while_its_node_ends_it(site):
    job, cancelled = site.running("-w", "n1"), site.running("-w", "n1")
    with hanging(site.pool.nodes[0], "slurmd"):
        for verb, held in (("requeue", False), ("requeue", False), ("release", False),
                           ("hold", True), ("hold", True), ("release", False)):
            site.do(f"call {verb}-job job {job}")
            shown = site.scontrol(f"show job {job}")
            assert "JobState=COMPLETING" in shown and ("Priority=0 " in shown) == held
        assert "Restarts=1" in shown
        site.do(f"call cancel-job job {cancelled}")
        assert site.noria(f"call hold-job job {cancelled}").status == 1
    wait_for(lambda: site.pool.job_state(job).startswith("PENDING"), "the job to wait")


def test_nodes_that_take_no_jobs_do_not_serve(site):
    site.scontrol("update nodename=n2 state=fail reason=memory")
    site.scontrol("create reservation reservationname=work starttime=now duration=60 users=root "
                  "flags=maint,ignore_jobs nodes=n1")
    wait_for(lambda: serving(site.agent) == ["false"] * 2, "the nodes to take no jobs")
    status = wait_for(lambda: "No node of the pool takes jobs" in (done := site.noria("status")).out
                      and done, "the status to follow")
    assert status.status == 1
    site.scontrol("delete reservationname=work")
    order(site.agent, "node", "n2", "resume")
    wait_for(lambda: site.noria("status").status == 0, "all to be well")


def test_a_node_is_reached_by_ipv6(site):
    for machine, number in ((site.pool.head, 201), (site.pool.nodes[2], 3)):
        machine.run("ip", "address", "add", f"fd77::{number}/64", "dev", "eth0", "nodad")
    site.change("node n3 address FD77:0::3")
    site.pool.start_node(site.pool.nodes[2])
    site.running("-w", "n3")
    wait_for(lambda: node(site.agent, "n3").get("address") == "fd77::3", "the address")
    site.end_jobs()
    assert not site.alarm("drift")
    site.change("-node n3")
    site.pool.nodes[2].signal(signal.SIGKILL)
