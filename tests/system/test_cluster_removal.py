"""Resources stop before they leave the CIB of a real cluster, by whichever way they leave."""

import contextlib
import re
import threading

import pytest

from cluster import CLUSTER, Cluster, look
from kit.clusters import configure, pair
from netconf import RpcError, item, items, wait_for

pytestmark = pytest.mark.engine("pacemaker")

# A service is a file. Like a mount, it cannot stop while its user runs.
AGENT = """#!/bin/sh
file=/run/service-$OCF_RESKEY_service
say() { echo "$OCF_RESOURCE_INSTANCE:$1" >>/run/acts; }
case $1 in
meta-data) echo '<resource-agent name="Dummy"><version>1.0</version><parameters/><actions/>
                 </resource-agent>' ;;
start) touch "$file"; say start ;;
stop) [ ! -e "/run/service-$OCF_RESKEY_user" ] || say in-use
      while sleep 0.3; [ -e /run/slow ]; do :; done
      rm -f "$file"; say stop ;;
monitor) [ -e "$file" ] || exit 7 ;;
esac
"""


def service(name, user=None, tag="member", file=None):
    return (f"<{tag}><name>{name}</name><provider>pacemaker</provider><type>Dummy</type>"
            + pair("parameter", "service", file or name)
            + (pair("parameter", "user", user) if user else "") + f"</{tag}>")


def deleted(tag, name):
    return f'<{tag} nc:operation="delete"><name>{name}</name></{tag}>'


def document(content):
    return f'<cluster xmlns="{CLUSTER}">{content}</cluster>'


GROUP = f"<group><name>shop</name>{service('fs', 'db')}{service('db')}</group>"
ORDERED = (service("fs", "db", "resource") + service("db", tag="resource")
           + "<order><name>o</name><first>fs</first><then>db</then></order>")
STARTS, STOPS = ["fs:start", "db:start"], ["db:stop", "fs:stop"]


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    with Cluster(tmp_path_factory.mktemp("cluster"), 1) as cluster:
        node = cluster.nodes[0]
        script = node.folder / "agent"
        script.write_text(AGENT)
        script.chmod(0o755)
        node.run("mount", "--bind", str(script), "/usr/lib/ocf/resource.d/pacemaker/Dummy")
        yield node


@pytest.fixture(name="agent")
def fixture_agent(node, daemon_factory):
    node.run("cp", "/dev/null", "/run/acts")
    agent = daemon_factory(prefix=node.prefix, null=True)
    yield agent
    marked = "noria-leaving" in node.run("cibadmin", "--query")
    with agent.session() as session:
        session.rpc("<discard-changes/>")
        session.set(f'<cluster xmlns="{CLUSTER}" nc:operation="remove"/>')
    assert not marked


def acts(node):
    """What the resources have done when the cluster has settled."""
    node.run("crm_resource", "--wait")
    return node.run("cat", "/run/acts").split()


@pytest.mark.parametrize("made, gone", [
    (GROUP, deleted("group", "shop")),
    (GROUP.replace("group>", "clone>"), deleted("clone", "shop")),
    (ORDERED, deleted("order", "o") + deleted("resource", "fs") + deleted("resource", "db")),
], ids=["group", "clone", "constraint"])
def test_deleted_resources_of_a_cluster_stop_in_their_order(node, agent, made, gone):
    configure(agent, made)
    assert acts(node) == STARTS
    configure(agent, gone)
    assert node.run("cat", "/run/acts").split() == STARTS + STOPS == acts(node)


def test_a_renamed_resource_of_a_cluster_runs(node, agent):
    configure(agent, service("web", tag="resource").replace(
        "</type>", "</type>" + pair("option", "target-role", "Started")))
    assert acts(node) == ["web:start"]
    configure(agent, deleted("resource", "web") + service("www", tag="resource", file="web"))
    assert acts(node) == ["web:start", "web:stop", "www:start"]


def test_the_preview_of_a_cluster_names_the_user_that_restarts(node, agent):
    configure(agent, GROUP)
    assert acts(node) == STARTS
    with agent.session() as session:
        session.edit(document(f"<group><name>shop</name>{deleted('member', 'fs')}</group>"))
        told = session.rpc(f'<preview-changes xmlns="{CLUSTER}"/>')
        session.commit()
    assert dict(re.findall(r"(\w+)</resource><action>(\w+)", told)) == {"fs": "stop",
                                                                        "db": "restart"}
    assert acts(node) == STARTS + STOPS + ["db:start"]


def test_rollbacks_of_a_cluster_stop_in_order_and_start_again(node, agent):
    with agent.session() as session:
        session.edit(document(GROUP))
        session.rpc("<commit><confirmed/></commit>")
        assert acts(node) == STARTS
        session.rpc("<cancel-commit/>")
        assert acts(node) == STARTS + STOPS
        session.set(document(GROUP))
        assert acts(node) == STARTS + STOPS + STARTS
        with pytest.raises(RpcError, match="told to fail"):
            session.set(document(deleted("group", "shop"))
                        + items(item("late", "<apply>fail</apply>")))
    assert acts(node) == (STARTS + STOPS) * 2 + STARTS


def test_a_cluster_keeps_resources_that_it_does_not_stop(node, agent):
    configure(agent, GROUP)
    assert acts(node) == STARTS
    node.run("crm_attribute", "--name=maintenance-mode", "--update=true")
    try:
        with pytest.raises(RpcError, match="has not stopped the resource"):
            configure(agent, deleted("group", "shop"))
    finally:
        node.run("crm_attribute", "--name=maintenance-mode", "--delete")
    assert acts(node) == STARTS


def test_resources_of_a_cluster_return_if_the_agent_dies_while_they_stop(node, agent):
    def delete():
        with contextlib.suppress(RpcError, EOFError, OSError):
            configure(agent, deleted("group", "shop"))
    configure(agent, GROUP)
    assert acts(node) == STARTS
    node.run("touch", "/run/slow")
    thread = threading.Thread(target=delete)
    thread.start()
    wait_for(lambda: look(agent, "resource", "db", "state") == "stopping", "the stop")
    agent.kill()
    node.run("rm", "/run/slow")
    thread.join()
    assert acts(node) == STARTS + STOPS
    agent.start()
    wait_for(lambda: acts(node) == STARTS + STOPS + STARTS, "the group to run again")
