"""Before a commit reaches a real cluster: the agents' metadata, the preview, and the question."""

import shutil

import pytest

from cli import CACHE, Terminal, in_terminal, noria
from cluster import Cluster, look
from kit.ansible_modules import ManagedAgent, Terms, configuration
from netconf import wait_for

pytestmark = pytest.mark.engine("pacemaker")

AGENTS = "/usr/lib/ocf/resource.d"
DUMMY = "provider pacemaker type Dummy"
OLD = '<primitive id="old" class="ocf" provider="pacemaker" type="Dummy"/>'
VOLUME = """<volumes xmlns="urn:noria:yang:noria-volume"><resource><name>unused</name>
<enabled>false</enabled><node><name>node-1</name><address>10.98.0.1</address><port>7788</port></node>
<volume><number>0</number><minor>977</minor><disk>/dev/absent</disk><file-system><type>ext4</type>
<mount-point>/srv/a</mount-point></file-system></volume></resource></volumes>"""


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("cluster"), 1, OLD) as cluster:
        yield cluster.nodes[0]


@pytest.fixture(name="bare", scope="module")
def fixture_bare(tmp_path_factory):
    """A node on which no cluster runs."""
    with Cluster(tmp_path_factory.mktemp("bare"), 1, start=False) as cluster:
        yield cluster.nodes[0]


@pytest.fixture(name="agent")
def fixture_agent(node, daemon_factory):
    agent = daemon_factory(prefix=node.prefix)
    wait_for(lambda: look(agent, "resource", "old", "state") == "started", "the state")
    return agent


def do(agent, *lines):
    done = [noria(agent, *line.split()) for line in lines]
    assert not any(one.status for one in done), done
    return "".join(one.out for one in done)


def element(node, name):
    return node.run("cibadmin", "--query", "--xpath", f"//primitive[@id='{name}']", check=False)


@pytest.mark.parametrize("words, refusal", [
    ("provider heartbeat type IPaddr2 parameter ipp value 10.98.0.80", "no parameter 'ipp'"),
    ("provider heartbeat type IPaddr2", "lacks the parameter 'ip'"),
    ("class stonith type fence_dummy secret pasword value hush", "no parameter 'pasword'")])
def test_a_cluster_refuses_wrong_parameters(node, agent, words, refusal):
    do(agent, f"set cluster resource wrong {words}")
    for done in (noria(agent, "call", "preview-changes"), in_terminal(agent, "commit")):
        said = " ".join((done.out + done.err).split())
        assert done.status and said.count(refusal) == 1 and "hush" not in said
    assert "<primitive" not in element(node, "wrong")


def test_a_cluster_refuses_a_volume_that_is_not_configured(agent):
    for entry in ("resource wrong", "clone copies member wrong"):
        do(agent, f"set cluster {entry} provider noria type volume parameter resource value wbe")
        for line in ("validate", "call preview-changes"):
            done = noria(agent, *line.split())
            assert done.status and "needs the volume wbe" in " ".join(done.err.split()), done
        do(agent, "discard")


def test_a_cluster_guards_the_volume_of_a_resource(node, daemon_factory, tmp_path):
    """Dummy plays the resource agent. The volume is disabled, and needs no DRBD."""
    agents = shutil.copytree(AGENTS, tmp_path / "agents", symlinks=True)
    (agents / "noria").mkdir(exist_ok=True)
    shutil.copy(agents / "pacemaker" / "Dummy", agents / "noria" / "volume")
    node.run("mount", "--bind", agents, AGENTS)
    agent = daemon_factory(prefix=node.prefix, start=False)
    agent.config.write_text(agent.default_configuration() + VOLUME)
    do(agent.start(), "set cluster resource disk provider noria type volume check-parameters false",
       "set cluster resource disk parameter resource value unused", "commit")
    wait_for(lambda: look(agent, "resource", "disk", "state") == "started", "the resource")
    assert "disk" not in do(agent, "set volume unused volume 0 file-system full-threshold 80",
                            "call preview-changes")
    do(agent, "set volume unused volume 0 file-system mount-point /srv/b")
    terminal = Terminal(agent, "commit")
    terminal.wait_for("[y/N]")
    terminal.type("n\n")
    assert "restart disk on node-1" in terminal.end().out
    do(agent, "delete volume unused")
    assert "needs the volume unused" in " ".join(noria(agent, "commit").err.split())
    do(agent, "delete cluster resource disk", "commit")
    node.run("umount", "--lazy", AGENTS)


def test_the_preview_of_the_first_nodes_says_that_the_cluster_starts(bare, daemon_factory):
    assert "starts the cluster" in do(
        daemon_factory(prefix=bare.prefix), "set cluster name first",
        "set cluster without-fencing true", "set cluster node node-1 id 1 link 0 address 127.0.0.1",
        "call preview-changes")


@pytest.mark.parametrize("words, refusal", [
    ("node-2 id 1", "have the same id 1"),
    ("node-2 id 65536", "takes 1 to 65535"),
    ("node-2 link 0 address 10.98.0.1", "have the same address 10.98.0.1"),
    ("node-2 link 0 address fd00::2", "either IPv4 or IPv6"),
    ("node-2 link 1 address 10.98.1.2", "node-1 lacks link 1"),
    ("node-1 link 0 address 10.98.0.77", "No interface of node-1 has the address 10.98.0.77")])
def test_wrong_nodes_of_a_cluster_are_refused_before_the_commit(bare, daemon_factory, words,
                                                                refusal):
    agent = daemon_factory(prefix=bare.prefix)
    do(agent, "set cluster name shop", *(
        f"set cluster node node-{number} id {number} link 0 address 10.98.0.{number}"
        for number in (1, 2)), "validate", f"set cluster node {words}")
    for line in ("validate", "call preview-changes", "commit"):
        done = noria(agent, *line.split())
        assert done.status and refusal in " ".join(done.err.split()), done
    assert not list((bare.folder / "etc").iterdir())


def test_the_preview_of_a_cluster_warns_of_an_agent_that_is_missing(node, agent):
    assert "warning" not in do(agent, f"set cluster resource typo {DUMMY}", "call preview-changes")
    do(agent, "set cluster resource typo type Dumy")
    terminal = Terminal(agent, "commit")
    terminal.wait_for("[y/N]")
    terminal.type("n\n")
    said = " ".join(terminal.end().out.split())
    assert said.count("typo cannot start on node-1, where its agent ocf:pacemaker:Dumy") == 1
    assert "<primitive" not in element(node, "typo")


def test_the_preview_of_a_cluster_warns_of_a_unit_that_is_missing(agent):
    """Under systemd, pacemaker has metadata for any name of a unit."""
    units = {"plain": "systemd-journald", "whole": "systemd-journald.socket",
             "instance": "getty@tty9", "typo": "ngnix", "template": "gety@tty9.service"}
    said = do(agent, *(f"set cluster resource {name} class systemd type {unit}"
                       for name, unit in units.items()), "call preview-changes")
    assert [name for name in units if f"{name} cannot start" in said] == ["typo", "template"]


def test_a_new_clone_of_a_cluster_is_monitored_in_each_role(node, agent):
    do(agent, "set cluster clone data promotable true member db provider pacemaker type Stateful",
       "commit")
    wait_for(lambda: "db_monitor_10000" in node.run("cibadmin", "--query", "--scope=status"),
             "the monitor of the primary")
    assert 'interval="11s"' in element(node, "db")
    do(agent, "delete cluster clone data", "commit")


def test_an_adopted_resource_of_a_cluster_stays_and_says_what_it_lacks(node, agent):
    do(agent, f"set cluster resource old {DUMMY}", "commit")
    wait_for(lambda: "old has no monitor" in noria(agent).out, "the condition")
    assert "monitor" not in element(node, "old")
    assert "old" not in do(agent, "set cluster resource old advised-operations true",
                           "call preview-changes", "commit")
    wait_for(lambda: "no monitor" not in noria(agent).out, "the end of the condition")
    assert 'name="monitor" interval="10s"' in element(node, "old")


def test_a_commit_at_a_terminal_asks_before_the_cluster_stops_a_service(node, agent):
    do(agent, *(f"set cluster resource {name} {DUMMY}" for name in "abcd"))
    assert "start a on node-1" in in_terminal(agent, "commit").out
    node.run("crm_resource", "--wait")
    do(agent, "set snmp-agent location here")
    assert in_terminal(agent, "commit").out == "Committed.\n"

    do(agent, "delete cluster resource a")
    terminal = Terminal(agent, "commit")
    terminal.wait_for("[y/N]")
    terminal.type("\n")
    done = terminal.end()
    assert done.status and "stop a on node-1" in done.out and "<primitive" in element(node, "a")

    terminal = Terminal(agent, "commit")
    terminal.wait_for("[y/N]")
    do(agent, "delete cluster resource b")
    terminal.type("y\n")
    terminal.wait_for("stop b on node-1")
    assert "<primitive" in element(node, "a")
    terminal.type("y\n")
    assert terminal.end().status == 0 and "<primitive" not in element(node, "a")

    do(agent, "delete cluster resource c")
    assert in_terminal(agent, "commit", "--yes").out == "Committed.\n"
    do(agent, "delete cluster resource d")
    assert do(agent, "commit") == "Committed.\n"


def test_the_check_mode_of_ansible_returns_the_preview(node, agent, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", CACHE.name)
    do(agent, f"set cluster resource played {DUMMY}", "commit")
    node.run("crm_resource", "--wait")
    with ManagedAgent(agent).session() as session:
        result = configuration.apply(session, {"cluster": {"resource": ["played"]}}, "deleted",
                                     None, Terms(check=True))
    assert any(each["loss"] and "stop played" in each["text"]
               for each in result["preview"]["effects"])
    preview = result["preview"]["cluster"]
    assert preview["interrupts"] and ("stop", "played") in [
        (action["action"], action["resource"]) for action in preview["action"]]
    assert "<primitive" in element(node, "played")
    do(agent, "delete cluster resource played", "commit")


def test_the_preview_of_a_cluster_names_fencing_and_the_loss_of_quorum(node, agent):
    """Nothing is committed, so the node that the cluster has never seen is not fenced."""
    assert "lose-quorum" in do(agent, "call preview-changes without-node node-1")
    unseen = '<node id="9" uname="node-9"/>'
    node.run("cibadmin", "--create", "--scope=nodes", "--xml-text", unseen)
    do(agent, "set cluster resource power class stonith type fence_dummy",
       "set cluster option stonith-enabled value true")
    terminal = Terminal(agent, "commit")
    terminal.wait_for("[y/N]")
    terminal.type("n\n")
    assert "fence node-9" in terminal.end().out
    node.run("cibadmin", "--delete", "--scope=nodes", "--xml-text", unseen)
