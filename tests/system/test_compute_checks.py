"""Health checks, virtual servers and orders for machines beside a compute pool."""

import re
import signal

import pytest

from cli import noria
from compute import COMPUTE, Pool, action, node, rows
from health import HASTY, check, health
from kit.steering import drain, hosts, order_of, sum_of
from netconf import real, server, servers, stays, wait_for

pytestmark = pytest.mark.engine("Slurm")

PORT = 9999
ADDRESSES = [f"10.77.0.{i}" for i in (1, 2)]


@pytest.fixture(name="pool", scope="module")
def fixture_pool(tmp_path_factory):
    """Two nodes with two CPUs each."""
    with Pool(tmp_path_factory.mktemp("pool"), nodes=2) as pool:
        yield pool


@pytest.fixture(name="agent")
def fixture_agent(pool, daemon_factory):
    """An agent whose virtual server 'compile' checks the nodes and follows them."""
    for machine in pool.nodes:
        serve(machine)
    agent = daemon_factory(prefix=pool.head.prefix, null="all")
    checks = health(HASTY + check("port"))
    with agent.session() as session:
        session.set(pool.configuration(
            "<drain-by-checks-of>compile</drain-by-checks-of><follow-nodes>compile</follow-nodes>",
            cpus=2) + servers(server("compile", checks + "".join(
                real(address, PORT) for address in ADDRESSES), "192.0.2.1", PORT)))
    if not pool.nodes[0].pids("slurmd"):
        pool.start_nodes()
    wait_for(lambda: [row.get("serves") for row in rows(agent, "node").values()] == ["true"] * 2,
             "the nodes to serve")
    return agent


def serve(machine):
    """What is checked: a port that takes connections."""
    if not machine.pids("python3"):
        machine.begin("/usr/bin/python3", "-m", "http.server", str(PORT))


def weights(agent):
    with agent.session() as session:
        return [sum_of(session, address, PORT, "compile") for address in ADDRESSES]


def refusal_to_resume(agent, name):
    done = noria(agent, "call", "compute-pool", "node", name, "resume")
    assert done.status == 1
    return " ".join(done.err.split())


def test_a_failed_check_drains_the_node_and_a_good_one_resumes_it(pool, agent):
    wait_for(lambda: weights(agent) == [2, 2], "weights by CPUs")
    pool.nodes[0].signal(signal.SIGKILL, "python3")
    wait_for(lambda: "drain" in node(agent, "n1")["flag"], "the node to be drained")
    assert node(agent, "n1")["reason"].startswith("noria: compile: ")
    assert "refused" in node(agent, "n1")["reason"]
    assert "checks of the virtual server compile drain" in refusal_to_resume(agent, "n1")
    serve(pool.nodes[0])
    wait_for(lambda: node(agent, "n1")["serves"] == "true", "the node to be resumed")
    wait_for(lambda: weights(agent) == [2, 2], "the compilers to be back")
    assert "reason" not in node(agent, "n1")  # a node with a reason would not be drained again


def test_a_virtual_server_may_have_the_name_host(pool, agent):
    """Which the reason of a node has, too, whose machine is drained."""
    reals = "".join(real(address, PORT) for address in ADDRESSES)
    with agent.session() as session:
        session.set(f'<compute-pool xmlns="{COMPUTE}"><drain-by-checks-of>host</drain-by-checks-of>'
                    '<drain-by-checks-of nc:operation="delete">compile</drain-by-checks-of>'
                    "</compute-pool>" + servers(server(
                        "host", health(HASTY + check("port")) + reals, "192.0.2.2", PORT)))
    pool.nodes[0].signal(signal.SIGKILL, "python3")
    wait_for(lambda: "drain" in node(agent, "n1")["flag"], "the node to be drained")
    stays(lambda: "drain" in node(agent, "n1")["flag"], "the node is drained", 5)
    serve(pool.nodes[0])
    wait_for(lambda: node(agent, "n1")["serves"] == "true", "the node to be resumed")


def test_what_somebody_else_has_drained_outlives_a_good_check(pool, agent):
    pool.head.run("scontrol", "update", "nodename=n1", "state=drain", "reason=new disk")
    wait_for(lambda: weights(agent) == [0, 2], "the compilers to follow")
    pool.nodes[0].signal(signal.SIGKILL, "python3")
    with agent.session() as session:
        wait_for(lambda: "down" in session.get(
            "virtual-servers/virtual-server/real-server/health/status/state"), "the check to fail")
    stays(lambda: node(agent, "n1")["reason"] == "new disk", "the reason stays", 2)
    serve(pool.nodes[0])
    with agent.session() as session:
        wait_for(lambda: "down" not in session.get(
            "virtual-servers/virtual-server/real-server/health/status/state"), "the check to pass")
    stays(lambda: "drain" in node(agent, "n1")["flag"], "the node stays drained", 3)
    assert node(agent, "n1")["reason"] == "new disk"
    with agent.session() as session:
        session.rpc(action("node", "n1", "resume"))
    wait_for(lambda: weights(agent) == [2, 2], "the compilers to be back")


def test_a_machine_is_taken_out_of_its_virtual_servers_and_its_jobs(pool, agent):
    job = pool.job("-w", "n2")
    wait_for(lambda: pool.job_state(job) == "RUNNING n2", "the job to run")
    wait_for(lambda: node(agent, "n2")["cpus-allocated"] != "0", "the agent to see it")
    with agent.session() as session:
        drain(session, ADDRESSES[1], "<reason>new fan</reason><timeout>1</timeout>")
        wait_for(lambda: node(agent, "n2").get("reason") == "noria: host: new fan", "the node")
        assert weights(agent)[1] == 0
        # The stand-in for the kernel counts no connections, so only the job is left to wait for.
        session.edit(servers(server("compile", real(ADDRESSES[1], PORT, operation="delete"))))
        session.commit()
        stays(lambda: hosts(session)[ADDRESSES[1]]["drained"] == "false", "the job goes on", 2)
        pool.head.run("scancel", job)
        wait_for(lambda: hosts(session)[ADDRESSES[1]]["drained"] == "true", "the host to drain")
        wait_for(lambda: "host 10.77.0.2 has drained" in agent.log(), "the event")
    advice = re.search(r"noria (resume --host [\d.]+\d)", refusal_to_resume(agent, "n2"))[1]
    assert noria(agent, *advice.split()).status == 0
    wait_for(lambda: node(agent, "n2")["serves"] == "true", "the node to be resumed")


def test_servers_that_follow_no_longer_are_as_configured(agent):
    wait_for(lambda: weights(agent) == [2, 2], "weights by CPUs")
    with agent.session() as session:
        session.edit(f'<compute-pool xmlns="{COMPUTE}"><follow-nodes nc:operation="delete">compile'
                     "</follow-nodes></compute-pool>")
        session.commit()
        assert not order_of(session, ADDRESSES[0], PORT, "compile")
    assert weights(agent) == [-1, -1]
