"""A build by distcc, through a virtual address that follows the nodes of a compute pool."""

import re
import signal

import pytest

from compilers import begin_build, built, compiled, compilers, start_compilers
from compute import Pool, action, rows
from netconf import wait_for

# In a root folder of tools/on, distccd does not list the compiler 'cc' as allowed.
pytestmark = [pytest.mark.kernel, pytest.mark.engine("Slurm"), pytest.mark.needs("compute")]

FILES = 30


@pytest.fixture(name="pool")
def fixture_pool(tmp_path, ipvs):
    """Three nodes with distccd, and the virtual address on the controller's machine."""
    with Pool(tmp_path / "pool") as pool:
        start_compilers(pool)
        yield pool


def test_a_build_goes_on_while_a_node_dies(pool, tmp_path, daemon_factory):
    agent = daemon_factory(prefix=pool.head.prefix)
    with agent.session() as session:
        session.set(pool.configuration("<follow-nodes>distcc</follow-nodes>", cpus=2)
                    + compilers(pool))
    pool.start_nodes()
    with agent.session() as session:
        session.rpc(action("node", "n3", "drain", "<reason>new disk</reason>"))
    wait_for(lambda: [row["serves"] for row in rows(agent, "node").values()]
             == ["true", "true", "false"], "the drain")
    wait_for(lambda: set(re.findall(r"10.77.0.(\d):3632", pool.head.run("ipvsadm", "-Ln")))
             == {"1", "2"}, "distcc to follow the nodes")
    build = begin_build(pool, tmp_path, FILES)
    wait_for(lambda: compiled(pool.nodes[0]) and compiled(pool.nodes[1]), "both nodes to compile",
             180)
    before = compiled(pool.nodes[0])
    pool.nodes[1].signal(signal.SIGKILL)
    errors = build.communicate(timeout=300)[1]
    assert not build.returncode, errors
    assert built(tmp_path) == FILES
    assert compiled(pool.nodes[0]) > before
    assert not compiled(pool.nodes[2])
