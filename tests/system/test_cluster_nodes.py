"""A cluster that is brought up from nothing by NETCONF alone."""

import base64
import concurrent.futures
import contextlib
import re

import pytest

from cli import advice_of, follow_advice, noria
from cluster import CLUSTER, COROSYNC, NODE, Cluster, advised, look
from kit.clusters import drift, nodes
from machine import hanging
from netconf import RpcError, item, items, wait_for
from verdict import Verdict

pytestmark = pytest.mark.engine("pacemaker")

KEY = base64.b64encode(bytes(range(128))).decode()


def change_key(cluster, agents):
    """One node cannot do that alone; the steps of the refusal work."""
    new = bytes(range(1, 129))
    change = (f'<cluster xmlns="{CLUSTER}"><totem><key>{base64.b64encode(new).decode()}</key>'
              "</totem></cluster>")
    keys = [node.folder / "etc" / "authkey" for node in cluster.nodes]
    with agents[0].session() as session:
        with pytest.raises(RpcError, match="another key from one node") as refused:
            session.set(change)
        session.rpc("<discard-changes/>")
    assert keys[0].read_bytes() == bytes(range(128))
    for node, agent in zip(cluster.nodes, agents):
        node.run("sh", "-c", advised(refused.value))
        wait_for(lambda one=agent: look(one, "engine") == "none", "the cluster to stop")
    with agents[0].session() as session:
        session.edit(change)
        with pytest.raises(RpcError, match="without --confirm"):
            session.rpc("<commit><confirmed/></commit>")
    assert keys[0].read_bytes() == bytes(range(128))
    for agent in agents:
        with agent.session() as session:
            session.set(change)
        if agent is agents[0]:  # alone, it must not run anything
            assert wait_for(lambda: look(agents[0], "quorate"), "corosync") == "false"
    wait_for(lambda: look(agents[0], "node", "node-2", "member") == "true", "both nodes")
    assert [key.read_bytes() for key in keys] == [new, new]


def commit_on(agents, content):
    for agent in agents:
        with agent.session() as session:
            session.rpc("<discard-changes/>")  # what was refused before
            session.set(f'<cluster xmlns="{CLUSTER}">{content}</cluster>')


def change_address(cluster, agents):
    """Link 0 moves to another network, by the steps of the refusal."""
    def links(number, gone=False):
        return "".join(
            f"<node><name>{node.name}</name><link" + ' nc:operation="delete"' * gone
            + f"><number>{number}</number>"
            + f"<address>10.98.2.{node.number}</address>" * (not gone) + "</link></node>"
            for node in cluster.nodes)

    def connected():
        return [{number for number, link in look(agent, "node", other, "link").items()
                 if link["connected"] == "true"}
                for agent, other in zip(agents, ("node-2", "node-1"))]
    for node in cluster.nodes:
        node.ip("addr", "add", f"10.98.2.{node.number}/24", "dev", "eth0")
    with pytest.raises(RpcError, match="Add a link with another number.* then delete link 0"):
        commit_on(agents[:1], links(0))
    commit_on(agents, links(2))
    wait_for(lambda: connected() == [{"0", "1", "2"}] * 2, "the new link")
    commit_on(agents, links(0, gone=True))
    wait_for(lambda: connected() == [{"1", "2"}] * 2, "the old link to go")
    assert [look(agent, "votes", "total") for agent in agents] == ["2", "2"]


def remove_node(cluster, agents):
    gone = ('<quorum><two-node>false</two-node></quorum>'
            '<node nc:operation="delete"><name>node-2</name></node>')
    with pytest.raises(RpcError, match="node-2 is a member") as refused:
        commit_on(agents[:1], gone)
    cluster.nodes[1].run("sh", "-c", advised(refused.value))
    wait_for(lambda: look(agents[0], "node", "node-2", "member") == "false", "the node to leave")
    commit_on(agents[:1], gone)
    wait_for(lambda: look(agents[0], "votes", "expected") == "1", "the votes of one node")
    assert look(agents[0], "quorate") == "true"
    assert "WaitForAll" not in cluster.nodes[0].run("corosync-quorumtool", "-s")
    cluster.nodes[0].run("sh", "-c", advice_of(str(refused.value), "crm_node"))
    wait_for(lambda: not look(agents[0], "node", "node-2"), "pacemaker to forget the node")


def test_a_cluster_is_brought_up_from_nothing(tmp_path, daemon_factory):
    secure = (f"<totem><token>1000</token><key>{KEY}</key></totem>"
              "<quorum><two-node>true</two-node></quorum>")
    with Cluster(tmp_path, 2, start=False) as cluster:
        agents = [daemon_factory(prefix=node.prefix) for node in cluster.nodes]
        for agent in agents:
            with agent.session() as session:
                session.set(nodes(2, secure))
            if agent is agents[0]:  # it has never had a quorum to lose
                wait_for(lambda: look(agents[0], "coordinator"), "the first node", 90)
                assert look(agent, "quorate") == "false" and "quorum-lost" not in agent.log()
        for agent in agents:
            wait_for(lambda one=agent: look(one, "coordinator") and
                     look(one, "node", "node-1", "state") == "online" and
                     look(one, "node", "node-2", "state") == "online", "both nodes", 90)
        assert look(agents[0], "name") == "shop"
        conf = cluster.nodes[0].folder / "etc" / "corosync.conf"
        assert "crypto_cipher: aes256" in conf.read_text() and KEY not in conf.read_text()
        key = conf.with_name("authkey")
        assert key.read_bytes() == bytes(range(128)) and key.stat().st_mode & 0o77 == 0
        with agents[0].session() as session:  # a change of timers is read by corosync as it runs
            session.set(f'<cluster xmlns="{CLUSTER}"><totem><token>2000</token></totem></cluster>')
        assert "2000" in cluster.nodes[0].run("corosync-cmapctl", "-g", "totem.token")
        assert "WaitForAll" in cluster.nodes[0].run("corosync-quorumtool", "-s")
        change_key(cluster, agents)
        change_address(cluster, agents)
        remove_node(cluster, agents)
        for agent in agents:
            agent.stop()  # the cluster goes on without the agent
        assert cluster.nodes[0].pids("pacemakerd")


def test_a_running_cluster_is_adopted_with_its_key_and_no_rollback_splits_it(tmp_path,
                                                                             daemon_factory):
    """The second node joins during a trial, whose end must not shut it out."""
    def write(node, numbers):
        text = COROSYNC.format(name="shop", two=0, nodes="\n".join(
            NODE.format(number=number) for number in numbers))
        (node.folder / "etc" / "corosync.conf").write_text(
            text.replace("cipher: none", "cipher: aes256").replace("hash: none", "hash: sha256"))
        (node.folder / "etc" / "authkey").write_bytes(bytes(range(128)))

    def without_second(text):
        return re.sub("<node><name>node-2<.*?</node>", "", text)
    with Cluster(tmp_path, 2, start=False) as cluster:
        first, second = cluster.nodes
        write(first, (1, 3))
        write(second, (1, 2, 3))
        first.run("corosync")
        before = first.pids("corosync")
        agent = daemon_factory(prefix=first.prefix)
        with agent.session() as session:
            with pytest.raises(RpcError, match="stops nothing") as refused:
                session.set(without_second(nodes(3, "<adopt>true</adopt>")))
            session.rpc("<discard-changes/>")
            follow_advice(advice_of(refused.value.message, "noria").replace(
                "/etc/corosync", str(first.folder / "etc")) + "; noria commit", agent)
            session.set(without_second(nodes(3, "<adopt>true</adopt>")))
            assert first.pids("corosync") == before
            session.edit(nodes(3))
            session.rpc("<commit><confirmed/></commit>")
            second.run("corosync")
            wait_for(lambda: look(agent, "node", "node-2", "member") == "true", "the new node")
            with contextlib.suppress(RpcError):
                session.rpc("<cancel-commit/>")
            assert "node-2" not in session.data("running", "")
            assert "node-2" in (first.folder / "etc" / "corosync.conf").read_text()
            assert "Commit the change again" in noria(agent, "alarms").out
            session.set(nodes(3))
        assert "rollback-failed" not in noria(agent, "alarms").out
        (first.folder / "etc" / "authkey").write_bytes(bytes(128))
        agent.stop()
        agent.start()
        wait_for(lambda: "authkey" in (drift(agent) or ""), "the other key to be noticed")
        agent.stop()


def test_a_first_commit_that_fails_leaves_no_cluster(tmp_path, daemon_factory):
    """Another engine fails after the start of corosync and pacemaker: they end again."""
    with Cluster(tmp_path, 1, start=False) as cluster:
        node = cluster.nodes[0]
        conf = node.folder / "etc" / "corosync.conf"
        conf.write_text("# an operator's\n")
        agent = daemon_factory(prefix=node.prefix, null=True)
        more = f"<adopt>true</adopt><totem><key>{KEY}</key></totem>"
        with agent.session() as session:
            with pytest.raises(RpcError, match="null backend was told to fail"):
                session.set(nodes(1, more) + items(item("late", "<apply>fail</apply>")))
            assert not node.pids("pacemaker")
            wait_for(lambda: not node.pids("corosync"), "the end of corosync")
            assert [path.name for path in conf.parent.iterdir()] == ["corosync.conf"]
            assert conf.read_text() == "# an operator's\n"
            session.rpc("<discard-changes/>")
            session.set(nodes(1, more))
        wait_for(lambda: look(agent, "coordinator") == "node-1", "the cluster", 90)
        agent.stop()


def test_one_commit_builds_a_cluster_with_its_resources_or_nothing(tmp_path, daemon_factory):
    def whole(count, name):
        return nodes(count, "<without-fencing>true</without-fencing><option><name>stonith-enabled"
                            f"</name><value>false</value></option><resource><name>{name}</name>"
                            "<provider>pacemaker</provider><type>Dummy</type></resource>")
    with Cluster(tmp_path, 1, start=False) as cluster:
        node = cluster.nodes[0]
        agent = daemon_factory(prefix=node.prefix, null=True)
        with agent.session(timeout=150) as session:
            for content, words in (
                    (whole(2, "lost"), "Commit its nodes first"),
                    (whole(1, "lost").replace("fencing>true", "fencing>false"), "without-fencing"),
                    (whole(1, "lost") + items(item("late", "<apply>fail</apply>")), "to fail")):
                with pytest.raises(RpcError, match=words):
                    session.set(content)
                session.rpc("<discard-changes/>")
                assert not node.pids("pacemaker") and not list((node.folder / "etc").iterdir())
                wait_for(lambda: look(agent, "engine") == "none", "the end of corosync")
            session.set(whole(1, "web"))
        wait_for(lambda: look(agent, "resource", "web", "state") == "started", "the resource")
        assert not look(agent, "resource", "lost")
        agent.stop()


def test_the_status_says_that_a_first_commit_of_a_cluster_has_to_be_repeated(tmp_path,
                                                                             daemon_factory):
    whole = nodes(1, "<without-fencing>true</without-fencing><option><name>stonith-enabled</name>"
                     "<value>false</value></option><resource><name>web</name>"
                     "<provider>pacemaker</provider><type>Dummy</type></resource>")

    def commit():
        with agent.session(timeout=150) as session:
            session.set(whole)

    def unfinished():
        with agent.session() as session:
            return Verdict(session).find("cluster-unfinished")
    with (Cluster(tmp_path, 1, start=False) as cluster,
          concurrent.futures.ThreadPoolExecutor() as pool):
        agent = daemon_factory(prefix=cluster.nodes[0].prefix)
        attempt = pool.submit(commit)
        wait_for(lambda: cluster.nodes[0].pids("pacemakerd"), "the node to start")
        agent.kill()
        assert attempt.exception()
        for turn in range(2):
            # The second agent has no answer from corosync yet, which does not mean that it is gone.
            with hanging(cluster.nodes[0], "corosync") if turn else contextlib.nullcontext():
                agent.start()
                other = noria(agent, "configure", text=f"set snmp-agent location {turn}\ncommit\n")
                assert not other.status, other
            wait_for(unfinished, "the condition")
            done = noria(agent)
            assert done.status and "run 'noria commit'" in " ".join(done.out.split()), done
            agent.stop()
        agent.start()
        wait_for(lambda: look(agent, "manager") == "running", "pacemaker to answer")
        commit()
        wait_for(lambda: look(agent, "resource", "web", "state") == "started", "the resource", 90)
        assert not unfinished() and not (agent.state / "cluster-first-commit").exists()
        agent.stop()


def test_a_later_commit_that_fails_leaves_the_nodes_as_they_were(tmp_path, daemon_factory):
    """Where pacemaker does not take its resources, or corosync does not read its file."""
    web = ("<resource><name>web</name><provider>pacemaker</provider><type>Dummy</type></resource>")
    with Cluster(tmp_path, 1, start=False) as cluster:
        node = cluster.nodes[0]
        conf = node.folder / "etc" / "corosync.conf"
        agent = daemon_factory(prefix=node.prefix)
        with agent.session() as session:
            session.set(nodes(1, "<totem><token>2000</token></totem>"))
            wait_for(lambda: look(agent, "coordinator") == "node-1", "the cluster", 90)
            before = conf.read_text()
            for tool, more in (("cibadmin", web), ("corosync-cfgtool", "")):
                node.run("mount", "--bind", "/bin/false", f"/usr/sbin/{tool}")
                with pytest.raises(RpcError, match=tool):
                    session.set(f'<cluster xmlns="{CLUSTER}"><totem><token>5000</token></totem>'
                                f"{more}</cluster>")
                node.run("umount", f"/usr/sbin/{tool}")
                session.rpc("<discard-changes/>")
                assert conf.read_text() == before
                assert "= 2000" in node.run("corosync-cmapctl", "-g", "totem.token")
        agent.stop()


def test_files_of_others_and_foreign_nodes_stay_out_of_the_cluster(tmp_path, daemon_factory):
    with Cluster(tmp_path, 1, start=False) as cluster:
        conf = cluster.nodes[0].folder / "etc" / "corosync.conf"
        conf.write_text("totem {\n  version: 2\n}\n")
        agent = daemon_factory(prefix=cluster.nodes[0].prefix)
        with agent.session() as session:
            with pytest.raises(RpcError, match="adopt"):
                session.set(nodes(1))
            session.rpc("<discard-changes/>")
            with pytest.raises(RpcError, match="node-1"):
                session.set(nodes(1, "<adopt>true</adopt>").replace("node-1", "node-7"))
            session.rpc("<discard-changes/>")
            assert conf.read_text() == "totem {\n  version: 2\n}\n"
            session.set(nodes(1, "<adopt>true</adopt>"))
        assert "cluster_name: shop" in conf.read_text()
        assert conf.with_name("corosync.conf.kept").read_text() == "totem {\n  version: 2\n}\n"
        wait_for(lambda: cluster.nodes[0].pids("pacemakerd"), "pacemaker")
        agent.stop()
        edited = conf.read_text().replace("token: 3000", "token: 4000")
        conf.write_text(edited)
        agent.start()
        assert "corosync.conf" in wait_for(lambda: drift(agent), "the difference to be told")
        assert conf.read_text() == edited
        with agent.session() as session:
            session.set(f'<cluster xmlns="{CLUSTER}"><totem><token>5000</token></totem></cluster>')
        wait_for(lambda: not drift(agent), "the alarm to clear")
        agent.stop()


def test_the_sample_cluster_of_corosync_is_in_nobody_s_way(tmp_path, daemon_factory):
    with Cluster(tmp_path, 1, start=False) as cluster:
        node = cluster.nodes[0]
        (node.folder / "etc" / "corosync.conf").write_text(COROSYNC.format(
            name="debian", two=0, nodes="node {\nname: node1\nnodeid: 1\nring0_addr: 127.0.0.1\n}"))
        node.run("corosync")
        agent = daemon_factory(prefix=node.prefix)
        with agent.session() as session:
            wait_for(lambda: look(agent, "name") == "debian", "the sample to be seen")
            wait_for(lambda: Verdict(session).summary.startswith("All is well"), "the status")
            session.set(nodes(1))
        wait_for(lambda: look(agent, "coordinator"), "the cluster", 90)
        assert look(agent, "name") == "shop"
        agent.stop()


@pytest.mark.parametrize("content, advice", [
    ("<option><name>stonith-watchdog-timeout</name><value>30s</value></option>", "enable sbd"),
    ("<quorum><device><host>10.98.0.254</host></device></quorum>", "tls off")], ids=["sbd", "tls"])
def test_a_setting_that_a_node_of_the_cluster_cannot_bear_is_refused(tmp_path, daemon_factory,
                                                                     content, advice):
    with Cluster(tmp_path, 1, start=False) as cluster:
        agent = daemon_factory(prefix=cluster.nodes[0].prefix)
        with agent.session() as session, pytest.raises(RpcError, match=advice):
            session.set(nodes(1, content))
        assert not cluster.nodes[0].pids("corosync")
        agent.stop()
