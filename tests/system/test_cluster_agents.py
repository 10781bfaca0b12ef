"""Noria in a cluster: resource agents of pacemaker and Heartbeat that own what Noria does."""

import os
import shutil
import socket
import subprocess
import time
import uuid

import pytest

from cli import noria
from cluster import Cluster
from kit.resource_agents import CLIENTS, fixture_agents, run  # noqa: F401 (a fixture)
from netconf import SERVERS, wait_for
from vrrp import instance, vrrp

pytestmark = pytest.mark.engine("pacemaker")

SERVER = ('<virtual-server><name>{}</name><address>10.9.0.1</address><port>{}</port>'
          "<enabled>false</enabled></virtual-server>")
SERVE, STAND_BY = ["serve"] * 2, ["stand-by"] * 2


def configure(daemon):
    with daemon.session() as session:
        session.set(f'<virtual-servers xmlns="{SERVERS}">{SERVER.format("web", 80)}'
                    f'{SERVER.format("mail", 25)}</virtual-servers>')
        session.set(vrrp(instance("web", more="<enabled>false</enabled>")))
    return daemon


@pytest.fixture(name="daemon")
def fixture_daemon(daemon_factory):
    return configure(daemon_factory(null="all"))


def get(daemon, path):
    with daemon.session() as session:
        return session.get(path)


def enabled(daemon):
    return get(daemon, "virtual-servers/virtual-server/enabled")


def ordered(daemon):
    return get(daemon, "virtual-servers/virtual-server/order/kind")


def priority(daemon):
    return get(daemon, "vrrp/instance/order/priority")


@pytest.mark.parametrize("kind, parameters", [
    ("virtual-server", ["name=web"]), ("vrrp", ["instance=web", "priority=200"])])
def test_the_cluster_agents_pass_the_tests_of_ocf(agents, daemon, kind, parameters):
    options = [part for value in [*parameters, f"socket={daemon.socket}"] for part in ("-o", value)]
    done = subprocess.run(["ocf-tester", "-n", "test", *options, agents / "noria" / kind],
                          capture_output=True, text=True, timeout=120, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
    assert "passed all tests" in done.stdout


def test_the_cluster_agents_count_a_slow_start_against_their_time_out(agents, tmp_path):
    """The time-out is 4 s, and the agent gives up 2 s earlier."""
    with socket.create_server(str(tmp_path / "silent"), family=socket.AF_UNIX) as silent:
        began = time.monotonic()
        done = run(agents, "vrrp", "start", prefix=("sh", "-c", 'sleep 2; exec "$@"', "sh"),
                   instance="web", socket=silent.getsockname())
    assert done.returncode == 1 and time.monotonic() - began < 4


def test_the_cluster_agents_do_what_they_say(agents, daemon):
    assert run(agents, "virtual-server", "monitor", daemon).returncode == 7
    assert run(agents, "virtual-server", "start", daemon, name="mail").returncode == 0
    assert ordered(daemon) == ["serve"]
    assert run(agents, "virtual-server", "start", daemon).returncode == 0
    assert ordered(daemon) == SERVE and enabled(daemon) == ["false", "false"]
    assert run(agents, "virtual-server", "monitor", daemon).returncode == 0
    assert run(agents, "virtual-server", "stop", daemon).returncode == 0
    assert ordered(daemon) == STAND_BY
    with daemon.session() as session:  # a lock does not keep the cluster from its work
        session.rpc("<lock><target><running/></target></lock>")
        assert run(agents, "virtual-server", "start", daemon).returncode == 0
    assert run(agents, "vrrp", "start", daemon, instance="web").returncode == 0
    assert priority(daemon) == ["254"]
    assert run(agents, "vrrp", "monitor", daemon, instance="web").returncode == 0
    shutil.rmtree(agents.parent / "run")  # as a boot does
    assert run(agents, "vrrp", "monitor", daemon, instance="web").returncode == 7
    assert priority(daemon) == []
    assert run(agents, "virtual-server", "monitor", daemon).returncode == 7
    assert ordered(daemon) == STAND_BY


def test_the_cluster_agents_stop_what_a_rollback_has_deleted(agents, daemon):
    """pacemaker fences a node whose stop fails."""
    resources = {"virtual-server": {"name": "web"}, "vrrp": {"instance": "web"}}
    for kind, parameters in resources.items():
        assert run(agents, kind, "start", daemon, **parameters).returncode == 0
    done = noria(daemon, "configure", text="delete virtual-server web\ndelete vrrp\ncommit\n")
    assert done.status == 0, done.err
    for kind, parameters in resources.items():
        assert run(agents, kind, "stop", daemon, **parameters).returncode == 0


def test_the_cluster_agent_takes_over_what_its_earlier_version_has_started(agents, daemon):
    with daemon.session() as session:
        session.set(f'<virtual-servers xmlns="{SERVERS}"><virtual-server><name>web</name>'
                    "<enabled>true</enabled></virtual-server></virtual-servers>")
    (agents.parent / "run").mkdir()
    (agents.parent / "run" / "noria-virtual-server-default").touch()
    for action, status in (("monitor", 0), ("stop", 0), ("monitor", 7)):
        assert run(agents, "virtual-server", action, daemon, name="web").returncode == status
    assert ordered(daemon) == ["stand-by"] and enabled(daemon) == ["false", "true"]


NOBODY = ("setpriv", "--reuid=65534", "--clear-groups")

# Pacemaker Explained, OCF Return Codes
STATUSES = {
    "an unknown action": (3, "virtual-server", "promote", {}),
    "no instance": (6, "vrrp", "start", {}),
    "a wrong priority": (6, "vrrp", "start", {"instance": "web", "priority": "255"}),
    "an instance that this node has not": (2, "vrrp", "start", {"instance": "gone"}),
    "a server that this node has not": (2, "virtual-server", "start", {"name": "web gone"}),
    "a probe where it cannot run": (7, "vrrp", "monitor", {"instance": "gone"}),
    "a monitor where it ran": (2, "vrrp", "monitor",
                               {"instance": "gone", "CRM_meta_interval": "10000"}),
    "a stop where it cannot run": (0, "volume", "stop", {"resource": "gone"}),
    "no rights": (4, "virtual-server", "monitor", {"prefix": NOBODY}),
    "a start without noriad": (1, "virtual-server", "start", {"socket": "/dev/null"}),
    "a probe without noriad": (7, "virtual-server", "monitor", {"socket": "/dev/null"}),
}


@pytest.mark.parametrize("name", STATUSES)
def test_the_cluster_agents_end_as_ocf_says(agents, daemon, name):
    status, kind, action, parameters = STATUSES[name]
    if "prefix" in parameters:
        daemon.folder.chmod(0o755)
    done = run(agents, kind, action, None if "socket" in parameters else daemon, **parameters)
    assert done.returncode == status, done.stderr
    assert ("ocf-exit-reason:" in done.stderr) == (status in (1, 2, 4, 6))


@pytest.fixture(name="act")
def fixture_act(agents, daemon, tmp_path):
    """A function that calls the script of haresources."""
    def act(*arguments):
        return subprocess.run(
            [CLIENTS / "heartbeat", *arguments], capture_output=True, text=True, timeout=60,
            env={"PATH": os.environ["PATH"], "OCF_ROOT": str(agents.parent),
                 "HA_RSCTMP": str(tmp_path), "OCF_RESKEY_socket": daemon.socket}, check=False)
    return act


def test_the_cluster_agent_of_heartbeat(act, daemon):
    assert act("virtual-server", "status").stdout == "stopped\n"
    assert act("virtual-server", "start").returncode == 0
    assert ordered(daemon) == SERVE
    assert act("virtual-server", "status").stdout == "running\n"
    assert act("virtual-server", "stop").returncode == 0
    assert act("vrrp", "web", "99", "start").returncode == 0 and priority(daemon) == ["99"]
    assert act("vrrp", "web", "99", "stop").returncode == 0 and priority(daemon) == []
    assert act("other", "start").returncode == 2


def test_the_orders_of_a_cluster_agent_end_with_the_boot(act, daemon, tmp_path):
    """Heartbeat makes no probe on a node that returns from a crash."""
    assert act("virtual-server", "web", "start").returncode == 0
    assert act("vrrp", "web", "start").returncode == 0
    with daemon.session() as session:  # an operator's order stays
        session.rpc(f'<order-virtual-servers xmlns="{SERVERS}"><kind>serve</kind>'
                    "<name>mail</name></order-virtual-servers>")
    daemon.stop()
    daemon.start()
    assert ordered(daemon) == SERVE and priority(daemon) == ["254"]
    daemon.kill()
    (tmp_path / "boot").write_text(f"{uuid.uuid4()}\n")
    daemon.prefix = [*daemon.prefix, "unshare", "--mount", "sh", "-c",
                     'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"',
                     str(tmp_path / "boot")]
    daemon.start()
    assert ordered(daemon) == ["serve", "stand-by"] and priority(daemon) == []


def test_heartbeat_waits_briefly_for_a_stopped_agent(act, daemon):
    assert act("virtual-server", "start").returncode == 0
    daemon.kill()
    begun = time.monotonic()
    assert act("virtual-server", "stop").returncode == 1
    assert 5 <= time.monotonic() - begun < 15


GROUP = """<group id="shop"><primitive id="address" class="ocf" provider="pacemaker" type="Dummy"/>
<primitive id="balancer" class="ocf" provider="noria" type="virtual-server"><operations>
<op id="balancer-m" name="monitor" interval="1s" timeout="20s"/></operations></primitive></group>"""
VRRP = """<primitive id="first" class="ocf" provider="noria" type="vrrp"><instance_attributes
 id="first-i"><nvpair id="first-i-i" name="instance" value="web"/></instance_attributes>
</primitive>"""


@pytest.fixture(name="cluster")
def fixture_cluster(tmp_path):
    with Cluster(tmp_path, 2) as cluster:
        yield cluster


def test_a_cluster_of_pacemaker_owns_what_noria_does(agents, cluster, daemon_factory):
    daemons = []
    for node in cluster.nodes:
        daemon = configure(daemon_factory(prefix=node.prefix, null="all"))
        node.run("mount", "--bind", str(agents), "/usr/lib/ocf/resource.d")
        node.run("ln", "-s", str(daemon.run), "/run/noria")
        daemons.append(daemon)

    def on(value, get_):
        """Numbers of the daemons that say this."""
        return [number for number, daemon in enumerate(daemons) if get_(daemon) == value]

    first = cluster.nodes[0]
    for resource in (GROUP, VRRP):
        first.run("cibadmin", "--create", "--scope", "resources", "--xml-text", resource)
    wait_for(lambda: len(on(SERVE, ordered)) == 1, "one node to serve")
    wait_for(lambda: len(on(["254"], priority)) == 1, "one node to have the priority")
    active = on(SERVE, ordered)[0]
    other = 1 - active
    first.run("crm_standby", "--node", cluster.nodes[active].name, "--update", "on")
    wait_for(lambda: on(SERVE, ordered) == [other], "the other node to serve")
    wait_for(lambda: on(["254"], priority) == [other], "the priority to follow")
    assert ordered(daemons[active]) == STAND_BY and priority(daemons[active]) == []
    assert on(["false", "false"], enabled) == [0, 1]
    with daemons[other].session() as session:  # what is turned off by hand is mended
        session.rpc(f'<order-virtual-servers xmlns="{SERVERS}"><kind>stand-by</kind>'
                    "<name>web</name></order-virtual-servers>")
    wait_for(lambda: on(SERVE, ordered) == [other], "it to be mended")
