"""slurm.conf: what somebody else has written, and a pool with two controllers."""

import os
import shutil
import signal
import subprocess

import pytest

from cli import noria
from compute import COMPUTE, SETTINGS, Pool, rows
from kit.slurm import alarms, commit
from netconf import RpcError, wait_for

pytestmark = pytest.mark.engine("Slurm")

OTHERS = """# made by hand
ClusterName=lab
SlurmctldHost=head1(10.77.0.201)
NodeName=DEFAULT RealMemory=1000 \\
  Feature=ssd,fast
NodeName=n[1-2] NodeAddr=10.77.0.[1-2] CPUs=2 Weight=3
PartitionName=DEFAULT MaxTime=1:30:00
PartitionName=all Nodes=ALL Default=YES
"""


@pytest.fixture(name="pool")
def fixture_pool(tmp_path):
    """A controller without Slurm, whose file somebody else has written."""
    with Pool(tmp_path, nodes=0, settings=SETTINGS + OTHERS) as pool:
        yield pool


def adopted(agent):
    """What 'noriad --adopt' prints, and its complaints."""
    done = subprocess.run(agent.command("--adopt"), check=False, capture_output=True, text=True,
                          timeout=60)
    return done.stdout, done.stderr


def test_a_file_is_adopted_and_what_has_no_node_stays(pool, daemon_factory):
    agent = daemon_factory(prefix=pool.head.prefix, null="all", start=False)
    text, _ = adopted(agent)
    for leaf in ("<name>n[1-2]</name>", "<cpus>2</cpus>", "<memory>1000</memory>",
                 "<feature>ssd</feature>", "<name>Weight</name>", "<max-time>90</max-time>",
                 "<address>10.77.0.201</address>"):
        assert leaf in text, text
    agent.start()
    commit(agent, text[text.index("<compute-pool"):text.index("</compute-pool>") + 15].replace(
        "<cluster-name>", f"<munge-key>{pool.key}</munge-key><cluster-name>"))
    wait_for(lambda: set(rows(agent, "node")) == {"n1", "n2"}, "the nodes")
    now = pool.conf.read_text()
    assert "# made by hand\n" in now and "SlurmdTimeout=10\n" in now
    assert now.count("NodeName=") == 1 and "Weight=3" in now and "DEFAULT" not in now


def test_nothing_of_somebody_else_is_lost(pool, daemon_factory):
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    before = pool.conf.read_text()
    line = 1 + before.splitlines().index("NodeName=n[1-2] NodeAddr=10.77.0.[1-2] CPUs=2 Weight=3")
    with pytest.raises(RpcError, match=rf"Line {line} .* has the node n\[1-2\]"):
        commit(agent, pool.configuration(nodes="<node><name>m1</name></node>"))
    assert pool.conf.read_text() == before


@pytest.mark.parametrize("bad, complaint", [
    ("this is no setting", "is no setting"),
    ("Nonsense=1", "unrecognized key: Nonsense"),
    ("SlurmctldPort=many", "many"),
])
def test_a_bad_line_is_named_with_its_number(pool, daemon_factory, bad, complaint):
    text = SETTINGS.format(folder=pool.folder)
    pool.conf.write_text(text + bad + "\n")
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    with pytest.raises(RpcError, match=rf"line {text.count(chr(10)) + 1}.*{complaint}"):
        commit(agent, pool.configuration(nodes="<node><name>m1</name></node>"))
    assert pool.conf.read_text() == text + bad + "\n"


def test_generic_resources_are_counted(pool, daemon_factory):
    pool.conf.write_text(SETTINGS.format(folder=pool.folder))
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    node = "<node><name>m1</name><address>10.77.0.1</address>{}</node>"
    commit(agent, pool.configuration(nodes=node.format("")))
    commit(agent, pool.configuration(nodes=node.format(
        "<generic-resource>disk:2</generic-resource><generic-resource>gpu:1</generic-resource>")))
    assert "Gres=disk:2,gpu:1" in pool.head.run("scontrol", "show", "node", "m1")


@pytest.mark.parametrize("systemd", [False, True])
def test_the_controller_of_a_container_is_left_alone(pool, daemon_factory, systemd):
    """Its stand-in has the name, and for the head alone the control group, of slurmctld.service."""
    program, cgroup = pool.folder / "slurmctld", pool.folder / "cgroup"
    shutil.copy("/bin/sleep", program)
    cgroup.write_text("0::/machine.slice/other/payload/system.slice/slurmctld.service\n")
    started = pool.head.begin(*(["unshare", "--pid", "--fork"] if systemd else []), program, "600")
    [pid] = wait_for(lambda: pool.head.pids("slurmctld"), "the stand-in")
    pool.head.run("mount", "--bind", cgroup, f"/proc/{pid}/cgroup")
    pool.conf.write_text(SETTINGS.format(folder=pool.folder))
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    configuration = pool.configuration(
        nodes="<node><name>m1</name><address>10.77.0.1</address></node>")
    if systemd:  # a commit would need the real one
        pool.head.run("mkdir", "-p", "/run/systemd/system")
        with agent.session() as session:
            session.edit(configuration)
        assert noria(agent, "call", "preview-pool").out.split() == ["controller", "start"]
    else:
        commit(agent, configuration)
        assert "NodeName=m1" in pool.head.run("scontrol", "show", "node")
    assert started.poll() is None
    os.kill(pid, signal.SIGKILL)
    started.wait(30)


def test_a_link_to_a_shared_file_stays(pool, daemon_factory):
    shared = pool.folder / "state" / "slurm.conf"
    shared.write_text(SETTINGS.format(folder=pool.folder))
    pool.conf.unlink()
    pool.conf.symlink_to(shared)
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    commit(agent, pool.configuration(nodes="<node><name>m1</name></node>"))
    assert pool.conf.is_symlink() and "NodeName=m1" in shared.read_text()


def test_a_range_that_is_wrong_is_refused(pool, daemon_factory):
    pool.conf.write_text(SETTINGS.format(folder=pool.folder))
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    for nodes, complaint in (
            ("<node><name>m[4-2]</name></node>", "range at"),
            ("<node><name>m[1-3]</name></node><node><name>m2</name></node>", "m2 is in two"),
            ("<node><name>m[1-3]</name><address>10.0.0.[1-2]</address></node>", "3 nodes"),
            ("", "needs a node")):
        with pytest.raises(RpcError, match=complaint):
            commit(agent, pool.configuration(nodes=nodes))


@pytest.fixture(name="pair")
def fixture_pair(tmp_path):
    """Two controllers with one folder for their state, and a node that does not run."""
    with Pool(tmp_path / "pool", nodes=1, heads=2) as pool:
        yield pool


def test_the_second_controller_takes_over(pair, daemon_factory):
    first, second = (daemon_factory(prefix=head.prefix, null="all") for head in pair.heads)
    commit(first, pair.configuration())
    pair.heads[1].run("slurmctld")
    commit(second, pair.configuration())
    wait_for(lambda: [row["answers"] for row in rows(second, "controller").values()]
             == ["true", "true"], "both controllers to answer")
    pair.head.signal(signal.SIGKILL, "slurmctld")
    wait_for(lambda: ("controller-failed-over", "") in alarms(second), "the alarm", 180)
    assert set(rows(second, "node")) == {"n1"}
    with second.session() as session:
        session.edit(f'<compute-pool xmlns="{COMPUTE}"><controller nc:operation="delete">'
                     "<name>head1</name></controller></compute-pool>")
        session.commit()
    wait_for(lambda: alarms(second) <= {("node-silent", "n1"), ("node-down", "n1")},  # it never ran
             "the alarm to go with the first controller")
    assert set(rows(second, "controller")) == {"head2"}


def test_a_controller_that_does_not_start_is_not_hidden_by_the_other_one(pair, daemon_factory):
    agent = daemon_factory(prefix=pair.head.prefix, null="all")
    commit(agent, pair.configuration())
    pair.heads[1].run("slurmctld")
    wait_for(lambda: [row["answers"] for row in rows(agent, "controller").values()]
             == ["true", "true"], "both controllers to answer")
    pair.conf.write_text(pair.conf.read_text().replace(f"={pair.folder}/state", "=/proc/none"))
    with pytest.raises(RpcError, match="slurmctld"):
        commit(agent, pair.configuration(nodes="<node><name>m1</name></node>"))
