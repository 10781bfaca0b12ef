"""The parts of docs/troubleshooting.md and examples/netconf that need a running cluster."""

import pytest

import manual
from cli import noria
from cluster import FENCE, Cluster, dummy, look
from kit.manual_examples import VALIDATE, send_example
from netconf import wait_for


@pytest.fixture(name="node", scope="module")
def fixture_node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("cluster")
    with Cluster(folder, 2, FENCE + dummy("web"), fencing=True) as cluster:
        node = cluster.nodes[0]
        for name, place in (("fence", "node-1"), ("web", "node-2")):
            node.run("cibadmin", "--create", "--scope", "constraints", "--xml-text",
                     f'<rsc_location id="{name}-first" rsc="{name}" node="{place}" score="50"/>')
        yield node


@pytest.fixture(name="agent")
def fixture_agent(node, daemon_factory):
    agent = daemon_factory(prefix=node.prefix)
    wait_for(lambda: look(agent, "resource", "web", "state") == "started", "the start")
    return agent


def test_the_manual_shows_a_healthy_cluster(agent):
    [[shown]] = [block.commands for block in manual.blocks("docs/troubleshooting.md")
                 if block.text.startswith("$ noria cluster")]
    wait_for(lambda: manual.comparable(noria(agent, "cluster").out) ==
             manual.comparable(shown.output), "the page's output", pause=0.5)


def test_the_cluster_accepts_the_resources_of_the_example(agent):
    with agent.session() as session:
        send_example(session, "cluster-resources.xml")
        session.rpc(VALIDATE)
