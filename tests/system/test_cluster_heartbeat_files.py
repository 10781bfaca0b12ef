"""Clusters of Heartbeat that are configured by NETCONF."""

import base64
import re
import shutil
import signal

import pytest

from cli import advice_of, noria
from cluster import CLUSTER, look, order
from heartbeat import HeartbeatCluster
from kit.clusters import drift
from kit.heartbeat_files import KEY, MANAGER, NODES, configuration, dummy
from manual import command_lines
from netconf import RpcError, item, items, stays, wait_for

pytestmark = pytest.mark.engine("Heartbeat")


def kill_commit(node, agent):
    """The agent is killed when it has stopped a group, and has not written a file yet."""
    real, deadly = node.folder / "ResourceManager", node.folder / "deadly"
    shutil.copy(MANAGER, real)
    deadly.write_text(f'#!/bin/sh\n[ "$1" = givegroup ] && kill -9 {agent.process.pid} && sleep 1\n'
                      f'exec {real} "$@"\n')
    deadly.chmod(0o755)
    node.run("mount", "--bind", str(deadly), MANAGER)
    done = noria(agent, "configure",
                 text="set cluster group shop member disk parameter fake value 1\ncommit\n")
    assert done.status
    node.run("umount", "--lazy", MANAGER)
    agent.kill()
    agent.start()
    wait_for(lambda: "took back" in agent.log(), "the way back")
    assert "it's $HOME-disk" in node.run("ls", "/run")


def stop_by_hand(node, agent):
    """Heartbeat goes on saying that the node holds the group."""
    agent.stop()
    node.run(MANAGER, "givegroup", "disk")
    agent.start()
    alarm = wait_for(lambda: [line for line in noria(agent, "alarms").lines
                              if "Resource disk has failed" in line], "the alarm")[0]
    assert look(agent, "resource", "disk", "state") == "stopped" and noria(agent).status
    node.run("sh", "-c", advice_of(alarm, "/usr"))
    wait_for(lambda: look(agent, "resource", "disk", "state") == "started", "the group")


def test_the_first_commit_has_heartbeat_start_at_each_boot(tmp_path, daemon_factory):
    with HeartbeatCluster(tmp_path, start=False) as cluster:
        node, mock = cluster.nodes[0], tmp_path / "systemctl"
        mock.write_text('#!/bin/sh\necho "$*" >>/run/calls\n')
        mock.chmod(0o755)
        node.run("mount", "--bind", str(mock), shutil.which("systemctl"))
        node.run("mkdir", "-p", "/run/systemd/system")
        agent = daemon_factory(prefix=node.prefix)
        with agent.session() as session:
            session.set(configuration())
        agent.stop()
        assert "add-wants multi-user.target heartbeat.service" in node.run("cat", "/run/calls")


def test_a_cluster_of_heartbeat_is_brought_up_from_nothing(tmp_path, daemon_factory):
    with HeartbeatCluster(tmp_path, start=False) as cluster:
        first, second = cluster.nodes
        agents = [daemon_factory(prefix=node.prefix) for node in cluster.nodes]
        for agent in agents:
            with agent.session() as session:
                session.set(configuration())
        for agent in agents:
            wait_for(lambda one=agent: look(one, "resource", "web", "state") == "started",
                     "the resources to run")
            assert list(look(agent, "resource", "web", "on-node")) == ["node-1"]
        assert look(agents[0], "name") == "shop"
        wait_for(lambda: "it's $HOME-web" in first.run("ls", "/run"), "the last resource")
        keys = first.folder / "ha.d" / "authkeys"
        assert keys.stat().st_mode & 0o77 == 0 and KEY not in keys.read_text()
        for agent in agents:  # a member is replaced while the cluster runs
            with agent.session() as session:
                session.set(configuration(web="shop-2").replace(
                    "<group>", '<group xmlns:nc="urn:ietf:params:xml:ns:netconf:base:1.0" '
                    'nc:operation="replace">'))
        wait_for(lambda: "it's $HOME-shop-2" in first.run("ls", "/run"), "the new resource")
        assert "it's $HOME-web" not in first.run("ls", "/run")
        assert "$HOME" not in second.run("ls", "/run")
        assert not (first.folder / "ha.d" / "resource.d" / "web").exists()
        assert look(agents[0], "resource", "shop-2") and not look(agents[0], "resource", "web")
        kill_commit(first, agents[0])
        stop_by_hand(first, agents[0])
        first.run("mount", "--bind", "/bin/false", "/usr/libexec/heartbeat/heartbeat")
        with agents[0].session() as session:  # a failure leaves all as it was
            with pytest.raises(RpcError, match="exit status 1"):
                session.set(configuration(web="late").replace("2000", "3000"))
        run = first.run("ls", "/run")
        assert "it's $HOME-shop-2" in run and "it's $HOME-late" not in run
        assert "deadtime 2000ms" in (first.folder / "ha.d" / "ha.cf").read_text()
        for agent in agents:
            agent.stop()  # the cluster goes on without the agent
        assert first.held() == "local"
        edited = first.folder / "ha.d" / "haresources"
        edited.write_text(edited.read_text() + "# by hand\n")
        agents[0].start()
        assert "here: /etc/ha.d/haresources. " in wait_for(lambda: drift(agents[0]), "the alarm")
        assert "# by hand" in edited.read_text()
        agents[0].stop()


def test_resources_start_and_move_although_heartbeat_loses_messages(tmp_path, daemon_factory):
    def runs_on(node):
        files = node.run("ls", "/run")
        return "$HOME-web" in files and "lose-" not in first.run("ls", "/run")

    def is_started():
        return runs_on(first) and look(agents[0], "resource", "web", "state") == "started"

    with HeartbeatCluster(tmp_path, start=False) as cluster:
        first, second = cluster.nodes
        agents = [daemon_factory(prefix=node.prefix) for node in cluster.nodes]
        first.lose_message("ip-request-resp")
        for agent in agents:
            with agent.session() as session:
                session.set(configuration())
        wait_for(is_started, "the first start")

        first.lose_message("ask_resources")
        assert order(agents[0], "standby", node="node-1")["settled"] == "true"
        assert runs_on(second) and not runs_on(first)

        first.lose_message("ip-request-resp")
        first.lose_message("resource")
        second.signal(signal.SIGKILL, "heartbeat")
        wait_for(lambda: "lose-" not in first.run("ls", "/run"), "both losses")
        stays(lambda: first.held() == "transition", "a takeover without an end", 3)
        first.run("env", "HA_NICEFAILBACK=yes", "/usr/share/heartbeat/mach_down", "node-2")
        wait_for(is_started, "the takeover")

        first.run(MANAGER, "givegroup", "disk")
        wait_for(lambda: look(agents[0], "resource", "web", "state") == "stopped", "the stop", 90)
        stays(lambda: not runs_on(first), "a group that a person has stopped", 5)
        for agent in agents:
            agent.stop()


def test_one_commit_does_not_split_a_cluster_of_heartbeat(tmp_path, daemon_factory):
    """The steps of each refusal work. The nodes have no systemd: Heartbeat is called itself."""
    def commit(agent, text):
        with agent.session() as session:
            session.rpc("<discard-changes/>")  # what was refused before
            session.set(text)

    def runs_on():
        return [node.name for node in cluster.nodes if "$HOME-web" in node.run("ls", "/run")]

    def settled():
        return all(look(agent, "node", name, "state") == "online"
                   and look(agent, "resource", "web", "state") == "started"
                   for agent in agents for name in ("node-1", "node-2"))

    def advice():
        with pytest.raises(RpcError, match="on both until|is moving") as refusal:
            commit(agents[0], moved)
        return re.findall("'noria (call .*?)'", refusal.value.message)

    moved = configuration().replace("<node>node-1</node>", "<node>node-2</node>")
    new_key = moved.replace(KEY, base64.b64encode(bytes(range(1, 129))).decode())
    new_port = moved.replace("<option>", "<option><name>udpport</name><value>695</value></option>"
                                         "<option>")
    with HeartbeatCluster(tmp_path, start=False) as cluster:
        second = cluster.nodes[1]
        agents = [daemon_factory(prefix=node.prefix) for node in cluster.nodes]
        for agent in agents:
            commit(agent, configuration())
        wait_for(lambda: settled() and runs_on() == ["node-1"], "the resources to run")
        standby, online = wait_for(advice, "the refusal")
        assert noria(agents[0], *standby.split()).status == 0
        for agent in reversed(agents):
            wait_for(settled, "the end of the standby order")
            commit(agent, moved)
            assert runs_on() == ["node-1"]
        assert noria(agents[0], *online.split()).status == 0
        wait_for(lambda: settled() and runs_on() == ["node-2"], "the resources to move")

        for text in (new_key, new_port):
            with pytest.raises(RpcError, match="'systemctl stop heartbeat' on node-2"):
                commit(agents[0], text)
            with agents[0].session() as session:
                session.edit(text)
                with pytest.raises(RpcError, match="'systemctl stop heartbeat' on node-2"):
                    session.rpc("<validate><source><candidate/></source></validate>")
        second.run("/usr/libexec/heartbeat/heartbeat", "-k")
        wait_for(lambda: look(agents[0], "node", "node-2", "state") == "offline"
                 and list(look(agents[0], "resource", "web", "on-node") or {}) == ["node-1"]
                 and look(agents[0], "resource", "web", "state") == "started"
                 and look(agents[1], "engine") == "none", "the node to leave")
        with pytest.raises(RpcError, match="while one node is off"):
            commit(agents[0], configuration())
        with agents[1].session() as session:
            session.edit(new_key)
            with pytest.raises(RpcError, match="without --confirm"):
                session.rpc("<commit><confirmed/></commit>")
        commit(agents[1], new_key)
        assert not second.pids("heartbeat")  # it would not hear node-1 yet
        first, writers = cluster.nodes[0], cluster.nodes[0].pids("heartbeat")
        commit(agents[0], new_key)
        assert first.held() == "all" and len(set(writers) & set(first.pids("heartbeat"))) > 2
        second.start()
        wait_for(lambda: second.run("cat", "/run/heartbeat.pid", check=False), "its process")
        done = noria(agents[1], "call", "wait-until-settled", "wait", "0")  # before it is seen
        assert done.status == 0, done.err
        wait_for(lambda: settled() and len(runs_on()) == 1, "the nodes to meet")
        for agent in agents:
            agent.stop()


def test_a_first_commit_that_fails_leaves_no_cluster_of_heartbeat(tmp_path, daemon_factory):
    with HeartbeatCluster(tmp_path, start=False) as cluster:
        node = cluster.nodes[0]
        agent = daemon_factory(prefix=node.prefix, null=True)
        before = sorted((node.folder / "ha.d").rglob("*"))
        with agent.session() as session:
            with pytest.raises(RpcError, match="null backend was told to fail"):
                session.set(configuration() + items(item("late", "<apply>fail</apply>")))
        wait_for(lambda: not node.pids("heartbeat"), "the end of Heartbeat and its clients")
        assert sorted((node.folder / "ha.d").rglob("*")) == before
        agent.stop()


def test_what_heartbeat_cannot_hold_is_refused(tmp_path, daemon_factory):
    refused = {
        "<quorum><two-node>true</two-node></quorum>": "has no quorum",
        "<quorum><device><host>192.0.2.9</host></device></quorum>": "has no quorum",
        "<option><name>keepalive</name><value>soon</value></option>": "takes a time",
        f"<group><name>dot</name>{dummy('w.b')}</group>"
        "<location><name>dot</name><resource>dot</resource><node>node-1</node><score>1</score>"
        "</location>": "w.b from web",
        f"<clone><name>all</name>{dummy('agent')}</clone>": "one node at a time",
        "<option><name>respawn</name><value>x</value></option>": "no directive",
        "<resource><name>more</name><provider>pacemaker</provider><type>Dummy</type></resource>":
            "which node more prefers",
        "<node><name>node-3</name><id>3</id><link><number>0</number><address>10.98.0.3</address>"
        "</link></node>": "between two nodes",
        "<totem><cipher>aes128</cipher></totem>": "does not encrypt",
    }
    with HeartbeatCluster(tmp_path, start=False) as cluster:
        node = cluster.nodes[0]
        agent = daemon_factory(prefix=node.prefix)
        with agent.session() as session:
            for content, reason in refused.items():
                text = configuration(content)
                if "aes128" in content:
                    text = configuration().replace("<cipher>none</cipher>", "")
                with pytest.raises(RpcError, match=reason):
                    session.set(text)
                session.rpc("<discard-changes/>")
            node.write("ha.cf", "# an operator's\n")
            with pytest.raises(RpcError, match="adopt"):
                session.set(configuration())
        assert not (node.folder / "ha.d" / "haresources").exists()
        assert not node.pids("heartbeat")
        agent.stop()


def test_what_the_page_on_clusters_shows_of_heartbeat_can_be_applied(tmp_path, daemon_factory):
    [text] = [text for _, text in command_lines("docs/clusters.md")
              if "engine heartbeat" in text]
    with HeartbeatCluster(tmp_path, start=False) as cluster:
        agent = daemon_factory(prefix=cluster.nodes[0].prefix)
        with agent.session() as session:
            session.edit(f'<cluster xmlns="{CLUSTER}"><totem><key>{KEY}</key></totem>{NODES}'
                         "</cluster>")
        done = noria(agent, "load", "-", text=text)
        assert done.status == 0, done.err
        done = noria(agent, "validate")
        assert done.status == 0, done.err
        agent.stop()
